using System.Security.Cryptography.X509Certificates;
using FedActors.Core;
using FedActors.Network.Identity;
using Shared;
using static FedActors.Network.Tests.Joining.Consortium;

namespace FedActors.Network.Tests.Joining;

public sealed class RenewalTests
{
    [Fact]
    public async Task A_year_with_outages_and_a_root_rotation_needs_no_manual_renewal_and_loses_no_site()
    {
        await using Consortium all = await Start("steady", "holiday", "misses-rotation", "rare");
        HashSet<string> serials = [];
        for (int day = 1; day <= 365; day++)
        {
            all.Clock.Now += TimeSpan.FromDays(1);

            // Both seed nodes are off beyond everybody's expiry, and the second also misses the whole rotation.
            bool[] seeds = [day is < 270 or > 310, day is (< 170 or > 230) and (< 270 or > 320)];
            await all.Run(0, seeds[0]);
            await all.Run(1, seeds[1]);
            if (day is 180 or 182)
            {
                _ = day == 180 ? all.Federation.Authority.Rotate(CertificateAuthority.DefaultRootLifetime)
                    : all.Federation.Authority.RetireRoot(isForced: false);
                await all.Publish();
            }

            (string Name, bool IsOn)[] sites =
            [
                ("steady", true), ("holiday", day % 5 == 0 && day is < 40 or > 100),
                ("misses-rotation", day % 5 == 0 && day is < 150 or > 240), ("rare", day == 365),
            ];
            foreach (SiteKit kit in sites.Where(site => site.IsOn).Select(site => all.Open(site.Name)).Where(_ => seeds[0]))
            {
                Assert.Equal((day, 200), (day, await all.Call(kit, seeds[1] ? day % 2 : 0)));
                Assert.Empty(kit.Warnings(all.Clock.Now));
                Assert.InRange((kit.Certificate.NotAfter - kit.Certificate.NotBefore).TotalDays, 30, 30.1);
                Assert.Equal(day is 180 or 181 ? 2 : 1, kit.Anchors.Roots.Count);
                Assert.Contains(day > 180 ? "authority 2" : "authority 1", kit.Certificate.Issuer, StringComparison.Ordinal);
                serials.Add(kit.Identity.SerialNumber);
            }
        }

        Assert.InRange(serials.Count, 36, 60);
        Assert.All(all.Warnings, warning => Assert.Contains("did not confirm", warning, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("name")]
    [InlineData("serial")]
    [InlineData("new key")]
    public async Task Revocation_covers_future_renewals_and_reaches_sites_and_absent_seed_nodes(string by)
    {
        await using Consortium all = await Start("berlin", "paris");
        (CertificateAuthority authority, KitUpdater berlin) = (all.Federation.Authority, all.UpdaterOf("berlin"));
        Renewal[] renewals = authority.SignAhead().Renewals[berlin.KeyId];
        await all.Run(1, isOn: false);
        _ = by == "new key" ? (object)authority.Renew(new RenewOrder { Name = "berlin", WantsNewKey = true })
            : authority.Revoke(by == "name" ? "berlin" : berlin.Kit.Identity.SerialNumber, "test");
        await all.Publish();
        await all.Run(1, isOn: true);
        int status = by == "new key" ? 200 : 403;
        Assert.Equal((status, status), (await all.Call(berlin.Kit, 0), await all.Call(berlin.Kit, 1)));
        all.Clock.Now += TimeSpan.FromDays(1);
        SiteKit paris = all.Open("paris");
        Assert.Equal(19, renewals.Count(each =>
            paris.Anchors.IsRevoked(X509Certificate2.CreateFromPem(each.Certificate).SerialNumber)));
        Assert.DoesNotContain(berlin.KeyId, authority.SignAhead().Renewals.Keys);
    }

    [Fact]
    public async Task A_kit_takes_no_foreign_root_no_older_list_and_no_other_members_certificate()
    {
        await using Consortium all = await Start("berlin", "paris");
        using var other = new TestFederation(time: all.Clock);
        other.Authority.Rotate(CertificateAuthority.DefaultRootLifetime);
        (Publication first, KitUpdater berlin) = (all.Federation.Authority.SignAhead(), all.UpdaterOf("berlin"));
        (TrustBulletin own, TrustBulletin foreign) = (first.Bulletin, other.Authority.SignAhead().Bulletin);
        Assert.Contains("vouches", berlin.Apply(new(foreign)), StringComparison.Ordinal);
        Assert.NotNull(berlin.Apply(new(foreign with { Signature = own.Signature })));
        Assert.NotNull(berlin.Apply(
            new(own with { Roots = own.Roots + foreign.Roots, Revocations = own.Revocations + foreign.Revocations })));
        all.Clock.Now += TimeSpan.FromDays(21);
        Assert.Contains("another name", berlin.Apply(new(own, first.Renewals[all.UpdaterOf("paris").KeyId][0].Certificate)),
            StringComparison.Ordinal);
        Assert.Contains("only valid from", berlin.Apply(new(own, first.Renewals[berlin.KeyId][^1].Certificate)),
            StringComparison.Ordinal);

        string serial = all.Federation.Authority.Revoke("paris", "test")[0].Serial;
        Assert.Null(berlin.Apply(new(all.Federation.Authority.SignAhead().Bulletin)));
        berlin.Apply(new(own));
        Assert.True(all.Federation.Load("berlin").Anchors.IsRevoked(serial));
        Assert.Single(berlin.Kit.Anchors.Roots);
    }

    [Fact]
    public async Task A_restored_authority_cannot_undo_a_revocation_and_can_take_it_over()
    {
        await using Consortium all = await Start("berlin");
        string index = Path.Combine(all.Federation.Authority.Directory, AuthorityIndex.FileName);
        File.Copy(index, $"{index}.backup");
        all.Federation.Node("later");
        all.Federation.Authority.Revoke("later", "test");
        all.Federation.Authority.Revoke("berlin", "test");
        await all.Publish();
        File.Move($"{index}.backup", index, overwrite: true);
        all.Clock.Now += TimeSpan.FromDays(25);
        await Assert.ThrowsAsync<MalformedInputException>(all.Publish);
        Assert.Contains("--restored", all.Warnings.Last(), StringComparison.Ordinal);
        all.Federation.Authority.Recover((await all.Anonymous.FetchAsync(null, Token)).Bulletin!);
        await all.Publish();
        Assert.Equal((403, 403), (await all.Call(all.Open("berlin")), await all.Call(all.Open("later"))));
        Assert.All(all.Federation.Authority.Read().Of("berlin"), each => Assert.NotNull(each.RevokedAt));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_false_bulletin_in_the_store_does_not_block_a_revocation(bool isJson)
    {
        await using Consortium all = await Start("berlin");
        using var other = new TestFederation(time: all.Clock);
        other.Authority.Rotate(CertificateAuthority.DefaultRootLifetime);
        other.Authority.RetireRoot(isForced: true);
        all.Documents[("bulletin", "current")] = !isJson ? "damaged"
            : System.Text.Json.JsonSerializer.Serialize(other.Authority.SignAhead().Bulletin, RelayJson.Default.TrustBulletin);

        all.Federation.Authority.Revoke("berlin", "test");
        await all.Publish();
        Assert.Equal(403, await all.Call(all.Open("berlin")));
    }

    [Fact]
    public async Task Short_and_lapsed_certificates_end_and_the_end_of_renewals_is_announced()
    {
        await using Consortium all = await Start();
        all.Federation.Node("lapsed");
        all.Clock.Now += TimeSpan.FromDays(385);
        all.Federation.Node("guest", lifetime: TimeSpan.FromDays(7));
        await all.Run(0, isOn: true);
        Assert.Contains("provision publish", Assert.Single(all.Warnings), StringComparison.Ordinal);
        Assert.Equal(3, all.Federation.Authority.SignAhead().Renewals.Count);
    }
}
