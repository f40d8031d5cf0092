// The smallest cluster in which a token or a certificate has to reach another region.
export const TOPOLOGY: object = {
  name: "two",
  primaryRegion: "us-east4",
  regions: [
    { region: "us-east4", datacenters: ["virginia"] },
    { region: "europe-west3", datacenters: ["frankfurt"] },
  ],
};
