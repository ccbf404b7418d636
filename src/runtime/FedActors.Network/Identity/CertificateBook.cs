namespace FedActors.Network.Identity;

/// <summary>Maps the slots of one cohort to the validated certificates of the federation's nodes.</summary>
/// <param name="awaited">The names that may still take a slot; null for any.</param>
internal sealed class CertificateBook(TrustAnchors anchors, TimeProvider time, HashSet<string>? awaited = null) : ISiteBook
{
    private readonly Dictionary<int, Seat> _seats = [];
    private readonly Dictionary<ClientId, int> _slots = [];

    public ClientId Note(int slot, ReadOnlySpan<byte> certificate, out string? refusal)
    {
        try
        {
            if (anchors.Examine(certificate) is { } shown)
            {
                return Note(slot, shown, out refusal);
            }
        }
        catch (CryptographicException error)
        {
            // Some parts of a certificate are parsed lazily, so a parse error can still occur here.
            refusal = $"the presented certificate is invalid: {error.Message.TrimEnd('.')}";
            return default;
        }

        refusal = $"the presented certificate is invalid or larger than {WireLimits.CertificateBytesMax} bytes";
        return default;
    }

    public bool Verify(int slot, ReadOnlySpan<byte> text, ReadOnlySpan<byte> signature) =>
        _seats.TryGetValue(slot, out Seat? seat) && seat.Certificate.Verifies(text, signature);

    string? ISiteBook.FindName(int slot) => _seats.GetValueOrDefault(slot)?.Name;

    private ClientId Note(int slot, ExaminedCertificate shown, out string? refusal)
    {
        CertificateVerdict verdict = shown.Judge(PeerRole.Node, time.GetUtcNow());
        if (!verdict.IsTrusted || verdict.Identity is not { Client: { } client })
        {
            refusal = verdict.Sentence.TrimEnd('.');
            return default;
        }

        refusal = _slots.TryGetValue(client, out int known) && known != slot ? $"{verdict.Identity} already has slot {known}"
            : _seats.TryGetValue(slot, out Seat? seat) && seat.Client != client ? $"slot {slot} belongs to site {seat.Client.Value}, not to {verdict.Identity}"
            : !shown.IsOnCurve ? $"the key of {verdict.Identity} is not an elliptic curve key and cannot sign in secure "
                + "aggregation"
            : seat is null && awaited?.Remove(verdict.Identity.Name) == false ? $"{verdict.Identity} is not a site of the run"
            : null;
        if (refusal is not null)
        {
            return default;
        }

        _slots[client] = slot;
        _seats[slot] = new Seat(client, verdict.Identity.Name, shown);
        return client;
    }

    /// <summary>The site that occupies a cohort slot. A renewed certificate replaces the previous one.</summary>
    private sealed record Seat(ClientId Client, string Name, ExaminedCertificate Certificate);
}
