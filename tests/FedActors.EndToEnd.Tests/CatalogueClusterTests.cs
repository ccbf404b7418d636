using System.Text;
using System.Text.Json;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Sites.Records;
using static FedActors.EndToEnd.Tests.OperatorCommand;

namespace FedActors.EndToEnd.Tests;

/// <summary>Each site has 30 patients, aged 40 to 69, with six visits each. One patient is in the ward "burns".</summary>
public sealed class CatalogueClusterTests : IDisposable
{
    private static readonly string[] Own = ["data.csv.group=patient", "data.csv.ignored=[secret]", "data.csv.categorical=[ward]"];

    private readonly StudyCluster _study = new();

    public void Dispose() => _study.Dispose();

    [Fact]
    public void The_catalogue_has_only_what_stewards_publish_and_the_log_of_a_running_node_has_it_too()
    {
        Start(3);
        string preview = Run(Publish(0, "all", "--preview"));
        Assert.Matches(@"20 to 49 people(?s:.*)ward +category: day, icu\s+weight +number in kg", preview);
        Assert.DoesNotMatch("burns|secret|patient", preview);
        Assert.DoesNotContain("data set", Catalogue(), StringComparison.Ordinal);
        Assert.DoesNotContain(SiteLog.Read(StateOf(0)), entry => entry.Kind == "catalogue");

        Run(Publish(0, "all", "--by", "Weber"));
        Run(Publish(1, "ward,weight,stage"));
        Assert.Matches(@"node-0 \(online\)\s+data set default: .* published 2(?s:.*)node-2 \(online\)\s+nothing", Catalogue());
        Assert.Equal(
            ["age missing", "visit missing", "ward levels", "weight unit", "stage type"],
            Ask("catalogue", "--kit", _study.Kit).GetProperty("disagreements").EnumerateArray()
                .Select(each => $"{each.GetProperty("column")} {each.GetProperty("kind")}"));
        Assert.Matches("Weber.*icu", $"{Assert.Single(SiteLog.Read(StateOf(0)), entry => entry.Kind == "catalogue")}");

        Run(AtSite(0, "unpublish"));
        Assert.Matches(@"node-0 \(online\)\s+nothing(?s:.*)in lb", Catalogue());
        Assert.Contains("has not published", Try(AtSite(0, "unpublish")).Errors, StringComparison.Ordinal);
        Run("verify", "--site", KitOf(0));
        File.WriteAllText(LogOf(0), File.ReadAllText(LogOf(0)).Replace("Weber", "Meier", StringComparison.Ordinal));
        Assert.NotEqual(0, Try("verify", "--site", KitOf(0)).Code);
    }

    [Fact]
    public async Task The_policy_the_log_and_the_size_limit_bound_what_is_published()
    {
        Start(1);
        Assert.All(["patient", "secret", "absent"], column => Assert.Matches("offers no column", Try(Publish(0, column)).Errors));
        Assert.Matches("withholds column", Try(Publish(0, "age", "--set", "node.policy.metrics=[examples]")).Errors);
        Assert.Matches("size withheld", Run(Publish(0, "age", "--preview", "--set", "node.policy.metrics=[columns]")));
        Assert.Matches(@"size withheld\s+age +type withheld", Run(Publish(
            0, "age", "--preview", "--set", "node.policy.metrics=[columns, examples]", "--set", "node.policy.cell-min=31")));
        Directory.CreateDirectory(LogOf(0));
        Assert.NotEqual(0, Try(Publish(0, "age")).Code);
        Assert.DoesNotContain("data set", Catalogue(), StringComparison.Ordinal);

        string large = $$"""{"name":"{{new string('x', 150_000)}}"}""";
        Assert.Equal(400, await Put("a", "null"));
        Assert.Equal(200, await Put("a", large));
        Assert.Equal(413, await Put("b", large));
        Assert.Equal(200, await Put("a", """{"name":"\u001b[2J\nnode-9"}"""));
        Assert.DoesNotMatch("\u001b|\nnode-9", Catalogue());
    }

    [Fact]
    public void A_count_is_of_people_and_a_site_declines_none_and_few_alike()
    {
        Start(2);
        Assert.StartsWith("60 people at node-0, node-1", Run("count", "--kit", _study.Kit), StringComparison.Ordinal);
        Assert.StartsWith("40 people", Run(Count("age >= 50 and visit < 3")), StringComparison.Ordinal);

        // The last filter shares no row with the one above, but selects only one person less.
        string[] filters = ["age > 99", "age > 67", "age >= 51 and visit >= 3"];
        Assert.All(filters.Select(filter => Try(Count(filter))),
            end => Assert.Matches("^4 (?s:.*)selects too few rows at that site, or", $"{end.Code} {end.Errors}"));
        Assert.Equal(3, Try(Count("height > 3")).Code);
    }

    [Fact]
    public void Under_masks_none_and_few_have_the_same_result_and_no_result_has_a_sites_count()
    {
        Start(4, "node.policy.cell-min-scope=all-sites");
        JsonElement none = Ask(Count("age > 99")), few = Ask(Count("age > 68")), some = Ask(Count("age < 42"));
        JsonElement Stored(JsonElement count) => Ask("results", "--run", $"{count.GetProperty("run")}", "--kit", _study.Kit);

        Assert.All([none, few], count => Assert.Matches(@"""withheld"",\s+""people"": null", $"{count}"));
        Assert.All(["participants", "analyses"],
            key => Assert.Equal($"{Stored(none).GetProperty(key)}", $"{Stored(few).GetProperty(key)}"));
        Assert.DoesNotMatch(@"""analysed"": ?\d", $"{Stored(few)}");
        Assert.Matches("all +withheld",
            Run("results", "--run", $"{few.GetProperty("run")}", "--report", _study.PathOf("report"), "--kit", _study.Kit));
        Assert.Matches(@"""exact"",\s+""people"": 8,", $"{some}");
        Assert.DoesNotMatch(@"""analysed"": ?\d", $"{Stored(some).GetProperty("participants").GetProperty("sites")}");
    }

    [Fact]
    public void A_count_is_signed_for_its_project_and_stays_within_it()
    {
        Start(1);
        File.WriteAllText(_study.PathOf("heart.conf"), "name = heart, purpose = feasibility, people = [olga], sites = [node-0], "
            + "columns = [age], methods = [count-people], ends = \"2099-01-01\", close-questions = record, "
            + $"keys.olga = \"{Ask("project", "list", "--kit", _study.Kit).GetProperty("key")}\"");
        Run("project", "add", _study.PathOf("heart.conf"), "--kit", _study.Kit);
        Run("project", "list", "--kit", KitOf(0));
        Run(AtSite(0, "approve", "heart"));

        Assert.Matches("^20 people", Run([.. Count("age >= 50"), "--project", "heart"]));
        Assert.Matches("^19 people", Run([.. Count("age >= 51"), "--project", "heart"]));
        Assert.Contains(SiteLog.Read(StateOf(0)), entry => entry is { Event: SiteLogEvent.CloseQuestion, By: "olga" });
        Assert.Matches("does not cover the column ward", Try([.. Count("ward = icu"), "--project", "heart"]).Errors);
    }

    private void Start(int sites, params string[] settings)
    {
        for (int site = 0; site < sites; site++)
        {
            (string day, string unit, string stage) = site == 1 ? ("clinic", "lb", "T") : ("day", "kg", "");
            File.WriteAllLines(_study.TableOf(site),
            [
                "patient,age,visit,ward,weight,stage,secret",
                .. from person in Enumerable.Range(0, 30)
                   from visit in Enumerable.Range(0, 6)
                   select $"p{person},{40 + person},{visit},{(person == 9 ? "burns" : person % 2 == 0 ? "icu" : day)},"
                       + $"{60 + person + visit} {unit},{stage}{1 + (person % 3)},x",
            ]);
            _study.Node(site, [.. Own, .. settings]);
        }

        StandingCluster.Until("the sites", () => Catalogue().Split("(online)").Length > sites);
    }

    private string KitOf(int site) => _study.Cluster.KitOf($"node-{site}");

    private string StateOf(int site) => SiteRecords.Read(Path.Combine(KitOf(site), "node.conf"), []).State;

    private string LogOf(int site) => PublicationLog.PathIn(StateOf(site));

    private string Catalogue() => Run("catalogue", "--kit", _study.Kit);

    private string[] Count(string filter) => ["count", "--where", filter, "--kit", _study.Kit];

    private string[] AtSite(int site, params string[] arguments) => ["site", .. arguments, "--kit", KitOf(site)];

    private string[] Publish(int site, string columns, params string[] more) =>
    [
        .. AtSite(site, "publish", "--columns", columns), .. more,
        .. Own.Concat(["data.source=csv", $"data.csv.file=\"{_study.TableOf(site)}\""]).SelectMany(set => new[] { "--set", set }),
    ];

    private async Task<int> Put(string name, string column)
    {
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(KitOf(0))));
        byte[] body = Encoding.UTF8.GetBytes($$"""{"name":"{{name}}","columns":[{{column}}]}""");
        return (await new SeedClient(transport, [_study.Cluster.Address(1)])
            .PassOnAsync(HttpMethod.Put, AdminPaths.Catalogue, body, TestContext.Current.CancellationToken)).Status;
    }
}
