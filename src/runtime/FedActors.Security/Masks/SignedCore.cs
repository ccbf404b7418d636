namespace FedActors.Security.Masks;

/// <summary>
/// What each site signs with its key if the run's sites may change. The signature proves to its peers that it has accepted its
/// place inside or outside the core. A node that knows no cores cannot give it.
/// </summary>
/// <param name="Subject">Identifies the request, so that consent for one data set cannot pass for another.</param>
internal sealed record SignedCore(IReadOnlyList<string> Sites, Sha256Digest Subject)
{
    public byte[] Encode() =>
        [.. "fedactors/cohort-masks/1/core"u8, .. Subject.ToArray(), .. Encoding.UTF8.GetBytes(string.Join('\n', Sites))];
}
