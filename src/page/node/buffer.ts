/** The build substitutes this class for the global Buffer. */
export { Buffer } from 'buffer';
