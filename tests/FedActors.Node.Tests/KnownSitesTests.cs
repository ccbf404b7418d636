using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Contracts;
using FedActors.Computations.Agreement;

namespace FedActors.Node.Tests;

/// <summary>Tests what north believes about west, whatever the seed node relays. The node restarts before each run.</summary>
public sealed class KnownSitesTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly X509Certificate2 _west = CreateCertificate(), _other = CreateCertificate();
    private X509Certificate2? _revoked;

    public void Dispose()
    {
        _west.Dispose();
        _other.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void A_consent_lasts_while_the_site_is_absent_and_cannot_be_replayed_after_its_withdrawal()
    {
        string yes = Sign(_west, consents: true, day: 1), no = Sign(_west, consents: false, day: 2);

        Assert.True(Hear(_west, yes).Agrees("west"));
        Assert.True(Hear(_west, statement: null).Agrees("west"));
        Assert.False(Hear(_west, no).Agrees("west"));
        Assert.False(Hear(_west, yes).Agrees("west"));
    }

    [Fact]
    public void Another_key_speaks_for_a_site_only_once_it_has_taken_part()
    {
        string yes = Sign(_other, consents: true, day: 1);
        Hear(_west, statement: null, takesPart: true);

        Assert.False(Hear(_west, yes).Agrees("west"));
        Assert.False(Hear(_other, yes).Agrees("west"));
        Assert.True(Hear(_other, yes, takesPart: true).Agrees("west"));
    }

    [Fact]
    public void A_changed_statement_is_ignored()
    {
        string yes = Sign(_west, consents: true, day: 1), no = Sign(_west, consents: false, day: 1);

        Assert.False(Hear(_west, yes[..yes.IndexOf('.')] + no[no.IndexOf('.')..]).Agrees("west"));
        Assert.False(Hear(_west, "damaged").Agrees("west"));
    }

    [Fact]
    public void An_approved_removal_counts_only_if_the_sites_present_key_is_revoked()
    {
        Hear(_west, statement: null, takesPart: true);

        Assert.False(Hear(_west, statement: null).Covers("north", "west", allowsRepeats: false));
        _revoked = _other;
        Assert.False(Hear(_other, statement: null).Covers("north", "west", allowsRepeats: false));
        _revoked = _west;
        Assert.True(Hear(_west, statement: null).Covers("north", "west", allowsRepeats: false));
        Assert.False(Hear(_west, statement: null).Covers("south", "west", allowsRepeats: false));
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=west", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(1));
    }

    private static string Sign(X509Certificate2 signer, bool consents, int day) =>
        SignedStatement.Sign(new(DateTimeOffset.UnixEpoch.AddDays(day)) { Consents = consents }, signer).Text;

    /// <summary>The seed node always claims a revocation, and north has approved the removal of both keys.</summary>
    private ChangeDecisions Hear(X509Certificate2 certificate, string? statement, bool takesPart = false)
    {
        var brief = new RunBrief("run", RunStage.Compute)
        {
            Sites = takesPart ? ["north", "west"] : ["north"],
            Evidence = [new("west", certificate.RawData) { Statement = statement, IsRevoked = true }],
        };
        var own = new SiteStatement(DateTimeOffset.UnixEpoch) { Removals = [KeyDigest.Of(_west), KeyDigest.Of(_other)] };
        return new KnownSites(_directory.Path, raw => ("west", _revoked?.RawData.SequenceEqual(raw) == true))
            .Verify(brief, ("north", own), "default");
    }
}
