using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Network.Joining;
using Shared;
using static FedActors.Network.Tests.Joining.Consortium;

namespace FedActors.Network.Tests.Joining;

/// <summary>Tests that the newest revocation list spreads from whichever kit has it.</summary>
public sealed class NewestListTests
{
    [Fact]
    public async Task A_list_that_is_copied_to_one_seed_node_reaches_the_nodes_and_through_them_the_other_seed_node()
    {
        await using Consortium all = await Start("berlin", "paris");
        string serial = all.Federation.Authority.Revoke("berlin", "test")[0].Serial;
        File.WriteAllText(Path.Combine(all.KitOf("seed-0"), "revoked.crl"), ListsOf(all.Federation));
        foreach (int _ in (int[])[1, 2])
        {
            all.Pass(1);
            Assert.True(all.Open("paris").Anchors.IsRevoked(serial));
        }

        Assert.Equal(403, await all.Call(all.Federation.Load("berlin"), 1));
        Assert.Empty(all.Warnings);
    }

    [Fact]
    public async Task A_seed_node_that_has_lost_its_disk_and_store_gets_the_revocations_back_from_a_node()
    {
        await using Consortium all = await StartUnpublished(signsAhead: true, "berlin", "paris");
        await all.Run(1, isOn: false);
        all.Federation.Authority.Revoke("berlin", "test");
        await all.Publish();
        all.Pass(1);
        all.Open("paris");

        // The second seed node's kit is still as it was issued.
        await all.Run(0, isOn: false);
        all.Documents.Clear();
        await all.Run(1, isOn: true);
        all.Pass(1);
        Assert.Equal(200, await all.Call(all.Federation.Load("berlin"), 1));
        all.Open("paris");
        Assert.Equal(403, await all.Call(all.Federation.Load("berlin"), 1));
    }

    [Fact]
    public async Task A_member_can_offer_no_forged_older_or_incomplete_list()
    {
        await using Consortium all = await Start("berlin", "paris", "rome", "oslo");
        (CertificateAuthority authority, string first) = (all.Federation.Authority, ListsOf(all.Federation));
        string index = Path.Combine(authority.Directory, AuthorityIndex.FileName), backup = File.ReadAllText(index);
        authority.Revoke("berlin", "test");
        await all.Publish();
        File.WriteAllText(index, backup);
        Array.ForEach(["rome", "oslo"], name => authority.Revoke(name, "test"));
        using var other = new TestFederation(time: all.Clock);
        RelayClient paris = all.Anonymous with { Kit = all.Open("paris") };

        await paris.OfferAsync(new(first), Token);
        foreach (string lists in (string[])["damaged", ListsOf(other), ListsOf(all.Federation)])
        {
            await Assert.ThrowsAsync<ProblemException>(() => paris.OfferAsync(new(lists), Token));
        }

        Assert.Equal((403, 200), (await all.Call(all.Open("berlin")), await all.Call(all.Open("rome"))));
    }

    [Fact]
    public async Task A_restored_authority_also_takes_over_a_list_that_was_never_published()
    {
        await using Consortium all = await Start("berlin");
        string index = Path.Combine(all.Federation.Authority.Directory, AuthorityIndex.FileName);
        string backup = File.ReadAllText(index);
        all.Federation.Revoke("berlin");
        all.Pass(1);
        File.WriteAllText(index, backup);
        TrustUpdate known = await all.Anonymous.FetchAsync(null, Token);
        all.Federation.Authority.Recover(known.Bulletin!, known.Revocations);
        await all.Publish();
        Assert.All(all.Federation.Authority.Read().Of("berlin"), each => Assert.NotNull(each.RevokedAt));
    }

    [Fact]
    public async Task Kits_that_cannot_be_written_follow_revocations_and_renewals_in_memory_and_say_so()
    {
        await using Consortium all = await StartUnpublished(signsAhead: true, "berlin", "paris");
        string[] names = ["seed-0", "paris"];
        KitFiles[] before = [.. names.Select(name => KitFiles.Read(all.KitOf(name)))];

        // Permissions would not stop root, so directories block the temporary files instead.
        foreach (string name in names)
        {
            Array.ForEach(["site.pem", "ca.pem", "revoked.crl", "revoked.seen", "revoked.kept"],
                file => Directory.CreateDirectory(Path.Combine(all.KitOf(name), $"{file}.tmp", "in the way")));
        }

        all.Federation.Authority.Revoke("berlin", "test");
        await all.Publish();
        Assert.Equal(403, await all.Call(all.Federation.Load("berlin")));
        await all.Run(0, isOn: false);
        all.Pass(31);
        await all.Run(0, isOn: true);
        Assert.Equal((200, 403), (await all.Call(all.Open("paris")), await all.Call(all.Open("berlin"))));
        Assert.Equal(before, names.Select(name => KitFiles.Read(all.KitOf(name))));
        Assert.Contains(all.Warnings, warning => warning.Contains("only until this process ends", StringComparison.Ordinal));
    }

    private static string ListsOf(TestFederation federation) => KitFiles.Read(federation.Authority.Directory).Lists!;
}
