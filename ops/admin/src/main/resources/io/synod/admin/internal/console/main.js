// The entry point on a node. The demo serves another file under this name.
import {start} from './app.js';

start([new URL('..', location.href).href]);
