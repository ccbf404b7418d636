using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>Reads the URIs among a certificate's subject alternative names, which .NET does not expose.</summary>
internal static class AlternativeNames
{
    private const string Extension = "2.5.29.17";

    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    /// <summary>
    /// Returns the URIs in order, or an empty list if there are none or the extension is duplicated or malformed.
    /// </summary>
    public static IReadOnlyList<string> Uris(X509Certificate2 certificate)
    {
        X509Extension[] extensions = [.. certificate.Extensions.Where(extension => extension.Oid?.Value == Extension)];
        if (extensions is not [{ } only])
        {
            return [];
        }

        try
        {
            var uris = new List<string>();
            var outer = new AsnReader(only.RawData, AsnEncodingRules.DER);
            AsnReader names = outer.ReadSequence();
            outer.ThrowIfNotEmpty();
            while (names.HasData)
            {
                if (names.PeekTag().HasSameClassAndValue(UriTag))
                {
                    uris.Add(names.ReadCharacterString(UniversalTagNumber.IA5String, UriTag));
                }
                else
                {
                    names.ReadEncodedValue();
                }
            }

            return uris;
        }
        catch (AsnContentException)
        {
            // Discard the partial list: a certificate with malformed names is treated as having none.
            return [];
        }
    }
}
