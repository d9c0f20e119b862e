// What people paste has more around it than they mean.

/** Without the spaces at its ends, also those that cannot be seen. */
export const trimmed = (text: string) => text.replace(/^[\s\u200b]+|[\s\u200b]+$/g, "");

/** Also without the quotes around it, and the colon or comma that follows them in JSON. */
export const unquoted = (text: string) => trimmed(text).replace(/^["'“](.+)["'”][:,]?$/, "$1");
