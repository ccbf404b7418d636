using Contracts;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Data.Schemas;
using FedActors.Network.Identity;
using FedActors.Sites.Publishing;
using Microsoft.Extensions.Logging.Abstractions;
using Shared;

namespace FedActors.Node.Tests;

/// <summary>Sites find the values that they share through a seed node that may lie.</summary>
public sealed class OwnValueTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly TestFederation _federation = new();
    private readonly SiteLog _log = new(Stream.Null);
    private readonly List<Site> _sites = [];

    public void Dispose()
    {
        _sites.ForEach(site => site.Part.Dispose());
        _log.Dispose();
        _federation.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_site_names_exactly_the_values_that_another_has_and_so_does_its_rehearsal(int seed)
    {
        var random = new Random(seed);
        string[] pool = [.. "abcdefghijkl".Select(letter => $"{letter}{letter}-unit")];
        string[][] held = [.. Enumerable.Range(0, 4).Select(_ => random.GetItems(pool, 5).Distinct().Order().ToArray())];
        Site[] sites = [.. held.Select((values, at) => Open($"site-{at}", values))];
        Site[] rehearsed = [.. held.Select((values, at) => Open($"twin-{at}", values))];

        Settle(sites);
        OwnValues.Compare(rehearsed.Select(site => site.Part));

        string[][] expected = Array.ConvertAll(
            held, own => Array.FindAll(own, value => held.Count(other => other.Contains(value)) > 1));
        Assert.Equal(expected, sites.Select(site => site.Column.Words!.ToArray()));
        Assert.Equal(expected, rehearsed.Select(site => TableRelease.Describe(site.Part)!.Find("x")!.Words!.ToArray()));
        Assert.Equal(held.Zip(expected, (all, named) => all.Length > named.Length), sites.Select(site => site.Column.HasOther));
    }

    [Fact]
    public void A_site_that_discloses_its_values_proves_them_to_one_that_withholds()
    {
        Site[] sites = [Open("a", ["heart", "lung"]), Open("b", ["Heart", "skin"], "node.policy.own-values = disclose")];

        Settle(sites);

        Assert.Equal([["heart"], ["Heart", "skin"]], sites.Select(site => site.Column.Words!.ToArray()));
    }

    [Fact]
    public void A_value_below_the_peers_threshold_is_not_shared()
    {
        Site[] sites = [Open("a", ["heart", "lung"]), Open("b", ["heart"], rare: "lung")];

        Settle(sites);

        Assert.Equal(["heart"], sites[0].Column.Words!);
    }

    [Fact]
    public void A_seed_node_gains_nothing_by_returning_a_sites_own_tags_or_key()
    {
        Site[] sites = [Open("a", ["asmith", "bjones"]), Open("b", ["cpatel", "dlee"])];
        Settle(sites);
        ValueOffer own = sites[0].Table.Offer!;

        sites[0].Describe(new("lie", [new(sites[1].Table.Offer!.Key, own.Tags!["b"]), new(own.Key, own.Tags["b"])]));

        Assert.Empty(sites[0].Column.Words!);
        Assert.Equal(["b"], sites[0].Table.Offer!.Tags!.Keys);
    }

    [Fact]
    public void A_key_of_a_stranger_of_a_seed_node_or_of_another_run_gets_no_tags()
    {
        using var other = new TestFederation();
        Site site = Open("a", ["asmith", "bjones"]);
        string Sign(string kit, string run)
        {
            var signer = SiteKit.Load(kit);
            var exchange = new ValueExchange(run, "b", signer.Certificate, signer.Anchors.IdentifyNode);
            return TableRelease.DescribeAndCompare(site.Part, withSums: true, exchange, peers: null)!.Offer!.Key;
        }

        string[] keys = [Sign(other.Node("b"), "r"), Sign(_federation.Seed(), "r"), Sign(_federation.Node("b"), "earlier"), "x"];
        site.Describe(new("lie", [.. keys.Select(key => new ValuePeer(key, []))]));

        Assert.Empty(site.Table.Offer!.Tags!);
    }

    [Fact]
    public void The_tags_of_one_value_differ_between_pairs()
    {
        Site[] sites = [.. "abc".Select(name => Open($"{name}", ["heart", "lung"]))];

        Settle(sites);

        IReadOnlyDictionary<string, byte[]> tags = sites[0].Table.Offer!.Tags!;
        Assert.Equal(8, tags.Values.SelectMany(all => all.Chunk(8)).Select(Convert.ToHexString).Distinct().Count());
    }

    [Theory]
    [InlineData("yes no", "")]
    [InlineData("0-9 10-19 20-29", "")]
    [InlineData("2024-Q1 2024-Q2 2024-Q3", "")]
    [InlineData("asmith bjones", "data.csv.categorical = [x]")]
    [InlineData("1999 2495 3500", "")]
    [InlineData("2019 2021 2022", "")]
    [InlineData("482913 771204 193557", "data.csv.numeric = [x]")]
    public void Answers_bands_periods_prices_and_declared_columns_need_no_comparison(string values, string setting)
    {
        Site site = Open("a", values.Split(' '), setting);

        Assert.Null(site.Table.Offer);
        Assert.True(site.Column is { HasOther: false, PassedOver: null, Words: not [] });
    }

    [Theory]
    [InlineData("482913 771204 193557", false)]
    [InlineData("558201 640377 902316", true)]
    public void A_few_long_numbers_are_skipped_unless_another_site_has_them(string others, bool isSkipped)
    {
        Site[] sites = [Open("a", ["482913", "771204", "193557"]), Open("b", others.Split(' '))];

        Settle(sites);

        Assert.All(sites, site => Assert.Equal(isSkipped, site.Column.PassedOver is not null));
    }

    [Fact]
    public void A_late_site_offers_its_own_class_but_not_its_own_category()
    {
        Schema schema = SchemaJson.Read("""
            { "label": "y", "classes": ["ill", "well"], "columns": [{ "name": "x", "kind": "category", "values": ["heart"] }] }
            """, "test");

        Assert.Equal(["class-a"], NewWords.Find(schema, Open("a", ["heart", "asmith"]).Part).NewWords.Select(word => word.Word));
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("data.csv.categorical = [x]", 2)]
    public void The_catalogue_lists_no_value_that_still_awaits_a_comparison(string setting, int count)
    {
        Open("a", ["asmith", "bjones"], setting);
        NodeOptions node = NodeProgram.Read(_directory["a.conf"], []);

        PublishedDataSet entry = CataloguePublication.Of("default", node, new PublishedValues(node.State), ["x"]);

        Assert.Equal(count, entry.Columns[0].Levels!.Count);
    }

    [Fact]
    public void Each_site_of_a_large_federation_has_a_bounded_number_of_peers_that_have_it_as_a_peer() =>
        Assert.All(Enumerable.Range(1, 40), count => Assert.All(Enumerable.Range(0, count), place =>
        {
            int[] peers = [.. ValueMatching.ListNeighbours(place, count)];
            Assert.Equal(Math.Min(count - 1, ValueMatching.PeersMax), peers.Length);
            Assert.All(peers, peer => Assert.Contains(place, ValueMatching.ListNeighbours(peer, count)));
        }));

    /// <summary>Plays an honest seed node, which never needs to ask more than three times.</summary>
    private static void Settle(Site[] sites)
    {
        for (int round = 0; round <= 3; round++)
        {
            Dictionary<string, ValuePeers> plans = ValueMatching.Plan(sites.Select(site => (site.Name, site.Table)));
            Site[] due = Array.FindAll(sites, site => plans.GetValueOrDefault(site.Name)?.Digest != site.Table.Offer?.Answers);
            if (due is [])
            {
                return;
            }

            Array.ForEach(due, site => site.Describe(plans[site.Name]));
        }

        Assert.Fail("The comparison does not end.");
    }

    /// <param name="rare">A value that has only four rows.</param>
    private Site Open(string name, string[] values, string settings = "", string? rare = null)
    {
        var random = new Random(1);
        string[] classes = ["ill", "well", $"class-{name}"];
        IEnumerable<string> cells = Enumerable.Range(0, 120).Select(row => row < 4 ? rare : null)
            .Select((cell, row) => cell ?? values[row % values.Length]);
        File.WriteAllLines(_directory[$"{name}.csv"],
            cells.Select(cell => $"{cell},{random.Next(20, 90)},{classes[random.Next(3)]}").Prepend("x,age,y"));
        File.WriteAllText(_directory[$"{name}.conf"], $$"""
            node { seeds = ["https://localhost:1"], state = {{name}} }
            data { source = csv, csv.file = {{name}}.csv }
            {{settings}}
            """);
        NodeOptions options = NodeProgram.Read(_directory[$"{name}.conf"], []) with { SiteName = name };
        FederationOptions run =
            TabularSettings.Reader.ReadText("name = r, model.kind = softmax, data { source = declared, label = y }", "run.conf");
        var context = new SiteContext(options, "hospitals", _log, new SiteLedgers(NullLogger.Instance), HasTrainer: false);
        SiteRun part = new RunReview(context, "", NullLogger.Instance).Examine("r", RunDescription.Of(run));
        var kit = SiteKit.Load(_federation.Node(name));
        _sites.Add(new(name, part, new("r", name, kit.Certificate, kit.Anchors.IdentifyNode)));
        _sites[^1].Describe(peers: null);
        return _sites[^1];
    }

    private sealed record Site(string Name, SiteRun Part, ValueExchange Exchange)
    {
        public SiteTable Table { get; private set; } = new("", []);

        public SiteColumn Column => Table.Find("x")!;

        public void Describe(ValuePeers? peers) =>
            Table = TableRelease.DescribeAndCompare(Part, withSums: true, Exchange, peers)!;
    }
}
