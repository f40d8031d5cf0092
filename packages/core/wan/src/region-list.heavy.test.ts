// Lists of regions as people type them. The names are written out from the providers' pages, and share nothing with the resolver.
import { expect, test } from "vitest";
import { topologyFrom } from "./topology-from.ts";

const DISPLAY_NAMES = {
  "us-east-1": "US East (N. Virginia)",
  "us-east-2": "US East (Ohio)",
  "us-west-1": "US West (N. California)",
  "us-west-2": "US West (Oregon)",
  "af-south-1": "Africa (Cape Town)",
  "ap-east-1": "Asia Pacific (Hong Kong)",
  "ap-east-2": "Asia Pacific (Taipei)",
  "ap-south-2": "Asia Pacific (Hyderabad)",
  "ap-southeast-5": "Asia Pacific (Malaysia)",
  "ap-southeast-6": "Asia Pacific (New Zealand)",
  "ap-southeast-7": "Asia Pacific (Thailand)",
  "ca-central-1": "Canada (Central)",
  "ca-west-1": "Canada West (Calgary)",
  "eu-west-1": "Europe (Ireland)",
  "eu-central-1": "EU (Frankfurt)",
  "eu-south-2": "Europe (Spain)",
  "il-central-1": "Israel (Tel Aviv)",
  "mx-central-1": "Mexico (Central)",
  "me-central-1": "Middle East (UAE)",
  "me-west-1": "Middle East (Saudi Arabia)",
  "sa-east-1": "South America (São Paulo)",
  "sa-west-1": "South America (Chile)",
  eastus: "East US",
  eastus2: "(US) East US 2",
  westus: "West US",
  westus2: "West US 2",
  southcentralus: "South Central US",
  canadacentral: "Canada Central",
  mexicocentral: "Mexico Central",
  westeurope: "West Europe",
  germanywestcentral: "Germany West Central",
  denmarkeast: "Denmark East",
  uksouth: "UK South",
  southeastasia: "Southeast Asia",
  indiasouthcentral: "India South Central",
  "us-east4": "us-east4 (Northern Virginia)",
  "us-central1": "us-central1 (Iowa)",
};
const SEPARATORS = [",", ", ", " , ", ";", "; ", " ", "\n", "\r\n", "\t", " and ", "+"];
const CASES = [(text) => text, (text) => text.toUpperCase(), (text) => text.toLowerCase()] satisfies ((
  text: string,
) => string)[];

const regionsOf = (list: string | string[]) => topologyFrom(list).regions.map(({ region }) => region);

test.for(SEPARATORS)("region list: codes and display names in any case, separated by %j", (separator) => {
  const entries = Object.entries(DISPLAY_NAMES);
  for (const [i] of entries.entries()) {
    const chosen = [0, 7, 19].map((step) => entries[(i + step) % entries.length] ?? expect.unreachable());
    for (const [style, inCase] of CASES.entries()) {
      const text = inCase(chosen.map(([code, name], at) => (at === style ? code : name)).join(separator));
      expect(regionsOf(text), text).toEqual(chosen.map(([code]) => code));
    }
  }
});

test.for([
  ["Tokyo", "asia-northeast1"],
  ["Virginia, Frankfurt, Singapore", "us-east4 europe-west3 asia-southeast1"],
  ["Virginia,Ireland,Mumbai", "us-east-1 eu-west-1 ap-south-1"],
  ["Ireland", "eu-west-1"],
  ["Ireland, Chicago, Tokyo", "northeurope northcentralus japaneast"],
  ["Ireland, Los Angeles, Tokyo", "eu-west-1 us-west2 asia-northeast1"],
  ["us-east4, Ireland, Mumbai", "us-east4 eu-west-1 asia-south1"],
  ["us-east-1, westeurope, Tokyo", "us-east-1 westeurope ap-northeast-1"],
  ["sao paulo hong kong Zürich", "southamerica-east1 asia-east2 europe-west6"],
  ["Tokyo, us-east-1, Dublin", "ap-northeast-1 us-east-1 eu-west-1"],
  ["West Europe; Tokyo; Ireland", "westeurope japaneast northeurope"],
  ["us-east-1, Los Angeles, Chicago", "us-east-1 us-west2 northcentralus"],
  ["N. Virginia, Amsterdam, Washington State", "us-east4 europe-west4 westus2"],
  ["eu-west-1, Washington DC", "eu-west-1 us-east-1"],
  ["AWS Tokyo, aws:us-east-1, Azure East US", "ap-northeast-1 us-east-1 eastus"],
  ["United States (N. Virginia), United States (Ohio)", "us-east-1 us-east-2"],
  ["United States (N. California) us-west-1 United States (Oregon)", "us-west-1 us-west-2"],
  ["US East (Ohio) us-east-2, Europe Ireland", "us-east-2 eu-west-1"],
  ["US_EAST_1, eu west 1", "us-east-1 eu-west-1"],
  ["us east 1, europe-west1", "us-east1 europe-west1"],
  ["us–east–1,eu‑west‑1", "us-east-1 eu-west-1"],
  ['["us-east-1", "eu-west-1"]', "us-east-1 eu-west-1"],
  [" us-east-1, eu-west-1, and ap-south-1,\n", "us-east-1 eu-west-1 ap-south-1"],
  ["us-east-1 (primary), me-west-1, me-west1", "us-east-1 me-west-1 me-west1"],
] as const)("region list: %j is %s", ([text, codes]) => {
  expect(regionsOf(text)).toEqual(codes.split(" "));
});

test("region list: an array takes the same names", () => {
  expect(regionsOf(["US East (N. Virginia)", "Tokyo"])).toEqual(["us-east-1", "ap-northeast-1"]);
});

test.for([
  ["westeurope, Virginia", /ambiguous.*eastus .*eastus2/],
  ["eu-west-1, Washington", /ambiguous.*westus2.*us-east-1/],
  ["us-east-1, Japan", /ap-northeast-1 \(Tokyo\).*ap-northeast-3 \(Osaka\)/],
  ["US East, eu-west-1", /us-east-1 \(Virginia\).*us-east-2 \(Ohio\)/],
  ["California", /us-west2 \(Los Angeles\).*us-west-1/],
  ["us-east-1,eu-wset-1", "did you mean eu-west-1 (Ireland)?"],
  ["us-east-1 eu-wset-1", "did you mean eu-west-1 (Ireland)?"],
  ["us-east-1,frankfrut", "did you mean eu-central-1 (Frankfurt)?"],
  ["us-east-1 New York", /"New York", which is no region.*A custom region needs a topology file/],
  ["us-east-1 東京", '"東京", which is no region'],
  ["West Virginia, Tokyo", '"West", which is no region'],
  ["us-east-1,eu-west-1,Virginia", "has us-east-1 twice; name each region once"],
  [",eu-west-1", "has an empty name"],
  ["us-east-1,,eu-west-1", "has an empty name"],
] as const)("region list: %j is refused with what to do", ([text, advice]) => {
  expect(() => topologyFrom(text)).toThrow(advice);
});

test.for([
  "cn-north-1",
  "cn-northwest-1",
  "China (Beijing)",
  "China North 3",
  "chinaeast2",
  "us-gov-west-1",
  "AWS GovCloud (US-East)",
  "US Gov Virginia",
  "usgovarizona",
  "eusc-de-east-1",
])("region list: the user must give the times of %s, and no similar code is suggested", (name) => {
  for (const list of [name, `us-east-1,${name}`]) {
    expect(() => topologyFrom(list)).toThrow(/no built-in round-trip times.*give .* in a topology file/);
    expect(() => topologyFrom(list)).not.toThrow("did you mean");
  }
});
