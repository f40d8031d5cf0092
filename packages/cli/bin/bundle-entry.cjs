// The entry of the commands' bundle. It is CommonJS, so that a public module runs only when a script imports it.
module.exports = {
  ...require("../src/bundled-commands.ts"),
  publicModules: {
    index: () => require("../../kvorum/src/index.ts"),
    register: () => require("../../kvorum/src/register.ts"),
    scenario: () => require("../../kvorum/src/scenario.ts"),
    testing: () => require("../../kvorum/src/testing.ts"),
    "testing-register": () => require("../../kvorum/src/testing-register.ts"),
  },
};
