/** Reads the text files that people write: settings, PEM files, tokens and tables. */
package io.synod.net.text;
