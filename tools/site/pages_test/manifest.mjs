// Tests skip the checks of products that the site was built without.

/** Whether the manifest of the site at `root` lists a product. */
export async function hasProduct(root, name) {
  const response = await fetch(`${root}_static/play/manifest.json`);
  return name in (await response.json()).products;
}
