using System.Reflection;
using System.Text.Json;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Tabular;
using FedActors.Core.Policy;
using FedActors.Core.Queries;
using Microsoft.Extensions.Logging.Abstractions;
using Shared.Privacy;

namespace FedActors.Node.Tests;

/// <summary>The request, the log and the manual list what runs really send. See decision 90.</summary>
public sealed class DisclosureListTests
{
    private const string Start = "<!-- generated from DisclosureList -->\n", End = "<!-- end -->";

    private const string Small = "data { label = y, regression = true, ignored = [day, note] }";

    [Theory]
    [InlineData("analysis { kind = describe, by = arm }", "Description OwnGroups OwnRows")]
    [InlineData("""analysis { kind = glm, family = binomial, formula = "died ~ x + I(x > 0)" }, validation.folds = 2""",
        "Expressions Terms Glm Reversal Folds Scores OwnScores")]
    [InlineData("""analysis { kind = cox, formula = "Surv(days, died) ~ x + scale(y)" }, validation.folds = 2""", "Cox Reversal")]
    [InlineData("""analysis { kind = kaplan-meier, formula = "Surv(days, died) ~ arm", grid = 100 }""", "Events")]
    [InlineData($"model {{ kind = trees, trees.count = 2 }}, {Small}", "Labels Quantiles Histograms Scores")]
    [InlineData("model { kind = auto, candidates = [linear] }, data { label = died, ignored = [day] }",
        "Features Words Products Gradients ValidationLosses Appraisal")]
    [InlineData("model { kind = auto, horizon = 7d, series = arm, known = [x], candidates = [linear] }\n"
        + "data { label = y, regression = true, time-column = day, ignored = [note, days, died] }",
        "Seasons ErrorsByStep Correlations")]
    public void A_study_sends_only_sums_that_its_request_lists(string settings, string expected)
    {
        StudyOptions run = ((StudyOptions)TabularSettings.Reader.ReadText(
            $"name = study, run.sites = [a, b, c]\n{settings}", "run.conf")).ForStudyOf(3);
        using MaskedSites tables = new MaskedSites(permissions: "expressions, free-text")
            .WithPeople(_ => DrawTable(people: run.Plan.Forecasts ? 600 : 120));
        using SiteRun part = tables.Review(RunDescription.Of(run));
        Assert.True(part.IsAccepted, part.Refusal?.ForSite);

        // An open site applies only a raised threshold, and expressions are checked only under one.
        SiteRun[] sites = [.. run.Run.Sites.Select(name =>
            new OpenSite(name, run, part.Rules with { CellMin = 6 }).JoinStudy(part.Description!, part.Data!.Study!.Table))];
        Study study = new StudyAgreement(run, isMasked: true).Reach(
            StudyNeeds.Of(run.Plan, run.Methods), [.. run.Run.Sites.Zip(sites.Select(site => TableRelease.Describe(site)!))]);
        List<SumLayout> sent = [];
        IQueryAnswerer[] answerers = [.. sites.Zip(study.Sites, (site, name) => StudyRelease.Join(
            site, RunBrief.ForStudy(run.Name, study), new(name) { Answered = (layout, _) => sent.Add(layout) },
            NullLogger.Instance, _ => true).Answerer)];
        PrivateTrial.Lead(run.QueriesFor(study), query => answerers.Select(site => site.Answer(query, CancellationToken.None)));

        RequireListed(part.Request!, sent, expected);
    }

    [Theory]
    [InlineData("softmax")]
    [InlineData("trees")]
    public void A_private_model_sends_only_sums_that_its_request_lists(string kind)
    {
        var run = (StudyOptions)TabularSettings.Reader.ReadText($$"""
            model.kind = {{kind}}, data { label = y, test-share = 0.2 }
            person-privacy { epsilon = 8, numbers = [age, sodium, cost], levels { y = [no, yes], ward = [a, b, c] } }
            """, "run.conf");
        List<SumLayout> sent = [];

        new PrivateTrial(run).Run(
            PrivateTrial.Patients(4000, seed: 1), seed: 1, parts => sent.AddRange(parts.Select(part => part.Layout)));

        var request = new SiteRequest("", RunDescription.Of(run), SiteRequest.DefaultDataSet, 5, SiteMetrics.All);
        RequireListed(request, sent, "NoisyScales NoisySums NoisyChecks OwnNoisyFigures");
    }

    [Fact]
    public void Every_built_in_sum_has_a_topic()
    {
        const BindingFlags Declared = BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Static
            | BindingFlags.Public | BindingFlags.NonPublic;
        const byte CallVirtual = 0x6F, Call = 0x28;
        string[] names = [nameof(SumLayout.Count), nameof(SumLayout.Fixed), nameof(SumLayout.Exact)];
        byte[][] calls =
        [
            .. from name in names
               from code in (byte[])[CallVirtual, Call]
               select (byte[])[code, .. BitConverter.GetBytes(typeof(SumLayout).GetMethod(name)!.MetadataToken)],
        ];

        string[] callers =
        [
            .. from type in typeof(SumLayout).Assembly.GetTypes()
               from method in type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared))
               let body = method.GetMethodBody()?.GetILAsByteArray() ?? []
               where calls.Any(call => body.AsSpan().IndexOf(call) >= 0)
               select $"{type.Name}.{method.Name}",
        ];

        Assert.True(callers is [], $"Pass a SumTopic as the first argument of each field in {string.Join(", ", callers)}.");
    }

    [Fact]
    public void The_log_does_not_call_a_sites_own_slot_hidden()
    {
        SumLayout counts = ParticipantCount.Layout(new Study([new StudyColumn("age")], ["a", "b", "c"]));
        var entry = new SiteLogEntry(default, SiteLogEvent.Release, "sums", "")
        {
            Masked = true, Contents = DisclosureList.ListFor([counts], isMasked: true, SiteMetrics.All),
            Values = JsonElement.Parse("""{"analysed by site":[0,192,0]}"""),
        };

        string[] lines = [.. SiteText.Values(entry)];

        Assert.Contains(lines, line => line.Contains("own numbers of rows") && line.EndsWith("not hidden by masks"));
        Assert.Equal(["values before masking:", "analysed by site: [0, 192, 0]"], lines[^2..]);
        Assert.Contains("not hidden by masks", SiteLogCsv.Lines([entry]).Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_log_names_no_scores_that_the_policy_withholds()
    {
        SumLayout scores = new SumLayout().Fixed(SumTopic.Scores, "rows");

        Assert.Single(DisclosureList.ListFor([scores], isMasked: true, SiteMetrics.TestScores));
        Assert.Empty(DisclosureList.ListFor([scores], isMasked: true, SiteMetrics.Columns));
    }

    [Fact]
    public void The_manual_has_the_generated_table()
    {
        static string WriteRow(DisclosedItem item) =>
            $"| {item.Runs.Name} | {char.ToUpperInvariant(item.Text[0])}{item.Text[1..]}"
            + $"{(item.Remark is null ? "" : $". {item.Remark}")} | {(item.Masks == MaskEffect.Hidden ? "Yes" : "No")} |\n";
        string path = Path.GetFullPath("../../../../docs/reference/data-protection.md", AppContext.BaseDirectory);
        string page = File.ReadAllText(path).ReplaceLineEndings("\n");
        string[] parts = page.Split([Start, End], StringSplitOptions.None);
        string table = $"| Runs | What | Hidden by masks |\n|---|---|---|\n{string.Concat(DisclosureList.All.Select(WriteRow))}";
        string expected = $"{parts[0]}{Start}\n{table}\n{End}{parts[2]}";
        if (Environment.GetEnvironmentVariable("FEDACTORS_WRITE_DISCLOSURES") == "1")
        {
            File.WriteAllText(path, page = expected);
        }

        Assert.True(expected == page, "Update the table: FEDACTORS_WRITE_DISCLOSURES=1 ./fedactors test DisclosureList");
        Assert.DoesNotContain(DisclosureList.All, item => item.Text.Contains(';'));
    }

    private static void RequireListed(SiteRequest request, List<SumLayout> sent, string expected)
    {
        (string heading, string text) = RequestSummary.Of(request).Single(part => part.Heading == "What leaves");

        Assert.Empty(expected.Split(' ').Select(Enum.Parse<SumTopic>).Except(sent.SelectMany(layout => layout.ListTopics())));
        Assert.Empty(DisclosureList.ListFor(sent, request.Description.Protection.IsMasked, SiteMetrics.All)
            .Except(RequestSummary.Lines(heading, text)));
    }

    private static IEnumerable<string> DrawTable(int people)
    {
        var random = new Random(1);
        string[] words = "pain fever cough since monday mild severe left right chest the patient has no with".Split(' ');
        string DrawRow(int row)
        {
            (int day, double x) = (row / 6, random.NextDouble() - 0.5);
            double y = 20 + (day % 7) + (5 * x) + random.NextDouble();
            string note = string.Join(' ', random.GetItems(words, 8));
            return FormattableString.Invariant($"p{row % people},{new DateOnly(2024, 1, 1).AddDays(day):O},{x:0.000},{y:0.00},")
                + $"{"abcdef"[row % 6]},{random.Next(1, 900)},{random.Next(2)},{note}";
        }

        return [.. Enumerable.Range(0, 600).Select(DrawRow).Prepend("person,day,x,y,arm,days,died,note")];
    }
}
