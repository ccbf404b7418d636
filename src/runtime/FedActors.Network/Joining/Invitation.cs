using System.Buffers.Text;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Joining;

/// <summary>The content of the line that <c>invite</c> prints. Only the authority and the invited member know it.</summary>
/// <param name="Fingerprint">The SHA-256 of the newest root certificate.</param>
internal sealed record Invitation(
    PeerRole Role, string Name, DateTimeOffset Expires, string Fingerprint, string Secret, string Seeds)
{
    public string Line => $"fa1,{PeerUrn.Word(Role)},{Name},{Expires.ToUnixTimeSeconds()},{Seeds},{Fingerprint},{Secret}";

    /// <summary>The name by which seed nodes know the invitation. Altering any part of the line changes it.</summary>
    public string Id => Mac("id");

    public string[] Addresses => [.. Seeds.Split('+').Select(KitSettings.RequireSeed)];

    public static string FingerprintOf(X509Certificate2 root) => Base64Url.EncodeToString(SHA256.HashData(root.RawData));

    public static Invitation Parse(string line) =>
        line.Trim().Split(',') is ["fa1", var word, var name, var end, var seeds, { Length: 43 } root, { Length: 32 } secret]
        && Enum.TryParse(word, ignoreCase: true, out PeerRole role) && SiteNames.IsName(name, role)
        && uint.TryParse(end, out uint seconds)
        && seeds.Split('+').All(seed => SeedUri.Parse(seed) is not null)
            ? new Invitation(role, name, DateTimeOffset.FromUnixTimeSeconds(seconds), root, secret, seeds)
            : throw new MalformedInputException("the invitation", "it is incomplete or altered. Copy the whole line again.");

    /// <summary>Returns the roots of a server's bulletin, once the fingerprint has vouched for them.</summary>
    public TrustBundle RootsIn(TrustBulletin? bulletin) =>
        bulletin?.Parse().Roots.FirstOrDefault(each => FingerprintOf(each) == Fingerprint) is { } root ? bulletin.Verify(root)
        : throw new MalformedInputException(Seeds, "this server's authority does not have the invitation's fingerprint, so "
            + "nothing was sent. The line was altered, or another server answers at this address.");

    public JoinRequest RequestFor(string signingRequest) => new(Id, signingRequest, Mac($"request\n{signingRequest}"));

    public bool Authenticates(JoinRequest request) => CryptographicOperations.FixedTimeEquals(
        Encoding.UTF8.GetBytes(request.Mac), Encoding.UTF8.GetBytes(RequestFor(request.SigningRequest).Mac));

    private string Mac(string text) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(Line), Encoding.UTF8.GetBytes(text)));
}
