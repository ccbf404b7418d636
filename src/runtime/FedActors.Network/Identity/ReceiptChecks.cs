using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>
/// Verifies a receipt offline against the federation's root certificates. Expiry and revocation are not checked, because a
/// receipt stays valid after its signers' certificates are renewed.
/// </summary>
internal sealed class ReceiptChecks
{
    private readonly TrustBundle _bundle;

    private ReceiptChecks(TrustBundle bundle) => _bundle = bundle;

    /// <summary>Loads the root certificates.</summary>
    /// <param name="rootsFile">A PEM file of root certificates, such as a kit's <c>ca.pem</c>.</param>
    /// <exception cref="MalformedInputException">The file is missing or contains no certificate.</exception>
    public static ReceiptChecks Against(string rootsFile)
    {
        try
        {
            return new ReceiptChecks(
                TrustBundle.Parse(rootsFile, DurableFile.ReadAllText(rootsFile), "", null, coversAll: false));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(rootsFile, $"the federation's root certificates cannot be read: {error.Message} "
                + $"Specify a kit's directory or its {TrustAnchors.RootsFile} file.");
        }
    }

    /// <summary>
    /// Runs all checks and returns their findings in order, starting with the site's certificate and signature.
    /// </summary>
    public IReadOnlyList<ReceiptFinding> Check(CountersignedReceipt receipt, RoundRecord? record)
    {
        UpdateReceipt words = receipt.Signed.Receipt;
        ReceiptSeal seal = receipt.Signed.Seal;
        List<ReceiptFinding> findings =
        [
            SiteCertificate(receipt.Signed),
            Finding("site-signature", CertificateSignature.Verifies(seal.Certificate, words.Text(), seal.Signature),
                $"the site signed its update for run {words.RunId}, {words.Key} (digest {words.Body.Short}, {words.Examples} "
                + "examples)",
                "the signature is not the site's, or the receipt was changed"),
            Finding("proof", receipt.IsIncluded, $"this is receipt {receipt.Index + 1} of {receipt.Count} in round "
                + $"{receipt.Round}",
                "the inclusion proof does not match the root hash of the round's receipts"),
            Certificate("seed-certificate", receipt.Certificate, PeerRole.Seed, _ => null),
            Finding("countersignature", CertificateSignature.Verifies(receipt.Certificate, receipt.Text(), receipt.Signature),
                $"the seed node's signature confirms that the record of round {receipt.Round} has the hash "
                + $"{receipt.Record.Short} and covers these {receipt.Count} receipts",
                    "the countersignature is not the seed node's, or the receipt was changed"),
        ];
        if (record is not null)
        {
            findings.Add(Finding("record", record.Hash == receipt.Record && record.Round == receipt.Round,
                $"the record has the hash {receipt.Record.Short}", $"the record has the hash {record.Hash.Short} and belongs to "
                    + $"round {record.Round}; the seed node signed the hash {receipt.Record.Short} for round {receipt.Round}"));
            findings.Add(Finding("record-root", record.ReceiptsRoot == receipt.Root,
                "the record covers these receipts", "the root hash of the round's receipts is "
                    + $"{record.ReceiptsRoot?.Short ?? "missing"} in the record but {receipt.Root.Short} in the receipt"));
            findings.Add(Finding("record-update", record.RunId == words.RunId && record.Accepted.Any(update => update.Key == words.Key && update.Client == words.Client && update.Body == words.Body),
                "the record counts this update", "the record does not count this update"));
        }

        return findings;
    }

    /// <summary>Returns the reason why a receipt's certificate does not belong to its site, or null if it does.</summary>
    public string? SignerFlaw(SignedReceipt receipt) => SiteCertificate(receipt) is { Holds: false } finding ? finding.Sentence : null;

    private ReceiptFinding SiteCertificate(SignedReceipt signed) => Certificate(
        "site-certificate", signed.Seal.Certificate, PeerRole.Node, identity => identity.Client == signed.Receipt.Client ? null :
            $"the receipt belongs to {signed.Receipt.Client}");

    private static ReceiptFinding Finding(string name, bool holds, string found, string missing) => new(name, holds, holds ? found : missing);

    private ReceiptFinding Certificate(string name, byte[] der, PeerRole role, Func<PeerIdentity, string?> flaw)
    {
        try
        {
            using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(der);
            var examined = new ExaminedCertificate(certificate, _bundle);
            string? fault = examined.HandshakeFault(forServer: role == PeerRole.Seed)
                ?? (examined.Identity is not { } identity ? "it carries no FedActors identity"
                    : identity.Role != role ? $"it belongs to {identity}, but the role {role.ToString().ToLowerInvariant()} is "
                        + "required"
                    : identity.Federation != _bundle.Federation ? $"it belongs to the federation '{identity.Federation}'; these "
                        + $"roots belong to '{_bundle.Federation}'"
                    : flaw(identity));
            return Finding(name, fault is null, "the certificate belongs to "
                + $"{examined.Identity}", $"the certificate is refused: {fault}");
        }
        catch (CryptographicException error)
        {
            return new ReceiptFinding(name, false, $"the certificate cannot be parsed: {error.Message}");
        }
    }
}

/// <summary>The result of one check on a receipt.</summary>
internal sealed record ReceiptFinding(string Name, bool Holds, string Sentence);
