// The entry of the simulations' bundle. It is CommonJS, so that a public module runs only when a script imports it.
module.exports = {
  ...require("../src/simulation-main.ts"),
  publicModules: {
    index: () => require("../../kvorum/src/index.ts"),
    register: () => require("../../kvorum/src/register.ts"),
    scenario: () => require("../../kvorum/src/scenario.ts"),
    testing: () => require("../../kvorum/src/testing.ts"),
    "testing-register": () => require("../../kvorum/src/testing-register.ts"),
  },
};
