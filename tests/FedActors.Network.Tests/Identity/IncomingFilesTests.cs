using FedActors.Network.Identity;
using Shared;

namespace FedActors.Network.Tests.Identity;

/// <summary>Plays a pod: a kit on a volume, and a secret behind the link <c>incoming</c>.</summary>
public sealed class IncomingFilesTests : IDisposable
{
    private readonly SetClock _clock = new();
    private readonly TestFederation _federation;
    private readonly List<string> _warnings = [];
    private readonly string _issued, _volume, _secret;
    private KitUpdater _pod;

    public IncomingFilesTests()
    {
        _federation = new TestFederation(time: _clock);
        _issued = _federation.Issue(SeedOrder("seed-1"));
        (_volume, _secret) = (Path.Combine(_federation.Path, "volume"), Path.Combine(_federation.Path, "volume", "incoming"));
        Directory.CreateDirectory(_secret);
        Write(_secret, KitFiles.Read(_issued));
        _pod = Restart();
    }

    private CertificateAuthority Authority => _federation.Authority;

    private SiteKit Kit => _pod.Kit;

    public void Dispose() => _federation.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_newest_list_wins_whether_it_was_relayed_or_is_in_the_secret(bool restarts)
    {
        KitFiles first = KitFiles.Read(_secret);
        string relayed = Revoke("ben");
        Relay();
        Supply(first, restarts);
        Assert.True(Kit.Anchors.IsRevoked(relayed));

        string supplied = Revoke("carla");
        Supply(first with { Lists = KitFiles.Read(Authority.Directory).Lists }, restarts);
        Assert.True(Kit.Anchors.IsRevoked(supplied));

        Supply(first, restarts);
        Assert.True(Kit.Anchors.IsRevoked(supplied) && Kit.Anchors.IsRevoked(relayed));
        Assert.Empty(_warnings);
    }

    [Theory]
    [InlineData("revoked.crl", "damaged")]
    [InlineData("revoked.crl", "foreign")]
    [InlineData("ca.pem", "damaged")]
    [InlineData("site.pem", "damaged")]
    [InlineData("site.pem", "foreign")]
    [InlineData("site.key", "foreign")]
    [InlineData("publication.json", "damaged")]
    public void A_bad_file_in_the_secret_is_reported_until_it_is_replaced_and_changes_nothing(string file, string fault)
    {
        using var other = new TestFederation(time: _clock);
        string bad = fault == "damaged" ? "damaged" : KitFiles.Read(other.Seed(), file)!;
        Revoke("ben");
        Relay();
        (KitFiles before, KitFiles good) = (KitFiles.Read(_volume), KitFiles.Read(_secret));
        File.WriteAllText(Path.Combine(_secret, file), bad);
        _pod.ApplyLocal();
        Assert.Contains(_secret, Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.Equal(_warnings[0], Restart().Kit.Problem);
        Assert.Equal(before, KitFiles.Read(_volume));
        Supply(good, restarts: false);
        Assert.Null(Kit.Problem);
    }

    [Theory]
    [InlineData("revoked.crl")]
    [InlineData("ca.pem")]
    [InlineData("site.pem")]
    [InlineData("site.key")]
    public void A_damaged_file_on_the_volume_is_repaired_without_losing_a_revocation(string file)
    {
        string serial = Revoke("ben");
        Relay();
        File.WriteAllText(Path.Combine(_volume, file), "damaged");
        Restart();
        Assert.Equal((null, null, true), (Kit.Problem, Kit.Validate(_clock.Now), Kit.Anchors.IsRevoked(serial)));
    }

    [Fact]
    public void A_list_of_a_restored_authority_that_would_undo_a_revocation_is_reported()
    {
        string index = Path.Combine(Authority.Directory, AuthorityIndex.FileName), backup = File.ReadAllText(index);
        string serial = Revoke("ben");
        Relay();
        File.WriteAllText(index, backup);
        Array.ForEach(["carla", "dora"], name => Revoke(name));
        Supply(KitFiles.Read(_secret) with { Lists = KitFiles.Read(Authority.Directory).Lists }, restarts: false);
        Assert.True(Kit.Anchors.IsRevoked(serial));
        Assert.Contains("--restored", Kit.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void The_kit_of_a_new_authority_wins_at_once_and_that_of_another_member_at_a_restart()
    {
        Revoke("ben");
        Relay();
        _clock.NextLook();
        using var successor = new TestFederation(time: _clock);
        Supply(KitFiles.Read(successor.Issue(SeedOrder("seed-1"))), restarts: false);
        Assert.Equal((successor.Load("seed-1").Identity, null), (Kit.Identity, Kit.Problem));

        Supply(KitFiles.Read(_federation.Issue(SeedOrder("seed-2"))), restarts: false);
        Assert.Equal("seed-1", Kit.Identity.Name);
        Assert.Contains("restart", Kit.Problem, StringComparison.Ordinal);
        Assert.Equal(("seed-2", null), (Restart().Kit.Identity.Name, Kit.Problem));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Any_sequence_of_relays_secrets_rollbacks_and_restarts_leaves_the_newest_material_in_force(int seed)
    {
        var random = new Random(seed);
        List<KitFiles> secrets = [KitFiles.Read(_secret)];
        for (int step = 0; step < 30; step++)
        {
            bool isRelayed = random.Next(2) == 0, restarts = random.Next(2) == 0, wantsNewKey = false;
            switch (random.Next(5))
            {
                case 0:
                    Revoke($"site-{step}");
                    break;
                case 1 when Authority.Read().Trusted.Count() == 1:
                    Authority.Rotate(CertificateAuthority.DefaultRootLifetime);
                    break;
                case 1:
                    Authority.RetireRoot(isForced: true);
                    break;
                case 2:
                    (isRelayed, wantsNewKey) = (false, true);
                    break;
                case 3:
                    _clock.Now += TimeSpan.FromDays(random.Next(1, 45));
                    break;
            }

            if (isRelayed)
            {
                Relay();
            }
            else
            {
                var order = new RenewOrder { Name = "seed-1", WantsNewKey = wantsNewKey, SignsAhead = true };
                KitDirectory.Renew(_issued, Authority.Renew(order));
                secrets.Add(KitFiles.Read(_issued));
                Supply(secrets[^1], restarts);
            }

            Supply(secrets[random.Next(secrets.Count)], restarts: random.Next(2) == 0);
            KitFiles newest = KitFiles.Read(Authority.Directory);
            Assert.Equal((step, newest.Roots, newest.Lists), (step, Kit.Anchors.Bundle.RootsPem, Kit.Anchors.Bundle.ListsPem));
            Assert.Equal((step, secrets[^1].Key), (step, KitFiles.Read(_volume).Key));
            Assert.Equal((step, null, null), (step, Kit.Validate(_clock.Now), Kit.Problem));
        }

        Assert.Empty(_warnings);
    }

    private static IssueOrder SeedOrder(string name) =>
        new() { Role = PeerRole.Seed, Name = name, Hosts = ["localhost"], SignsAhead = true };

    private static void Write(string directory, KitFiles files)
    {
        foreach ((string name, string? text) in files.InOrder)
        {
            File.WriteAllText(Path.Combine(directory, name), text);
        }
    }

    private string Revoke(string name)
    {
        _federation.Node(name);
        return Authority.Revoke(name, "test")[0].Serial;
    }

    private void Relay()
    {
        Publication all = Authority.SignAhead();
        Assert.Null(_pod.Apply(TrustUpdate.Of(all.Bulletin, all.Renewals[_pod.KeyId], _clock.Now)));
    }

    private void Supply(KitFiles files, bool restarts)
    {
        Write(_secret, files);
        (restarts ? Restart() : _pod).ApplyLocal();
    }

    private KitUpdater Restart() => _pod = new KitUpdater(SiteKit.Load(_volume, _clock), _clock,
        (text, isWarning) => _warnings.AddRange(isWarning ? [text] : []));
}
