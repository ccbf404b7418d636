using System.Net;
using System.Reflection;
using System.Text.Json;
using FedActors.Core.Findings;
using FedActors.Network.Admin;
using FedActors.Reports.Tabular.Results;
using FedActors.Reports.Tabular.Studies;
using FedActors.Reports.Summaries;
using FedActors.Reports.Views;
using FedActors.Seed.Page;

namespace FedActors.Seed.Tests.Page;

/// <summary>Checks the way from a rule to its readers. A new kind of finding is included without a change here.</summary>
public sealed class FindingTests
{
    public static TheoryData<string> Kinds =>
        [.. typeof(Finding).GetNestedTypes().Where(kind => !kind.IsAbstract).Select(kind => kind.Name)];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_finding_appears_in_the_terminal_the_JSON_the_report_and_the_dashboard(string kind)
    {
        Finding finding = CreateSample(kind);
        Assert.True(finding is Finding.Note or Finding.Question);
        string words = RemoveSpaces(finding.Describe());
        ModelSummary summary = new ModelResult(Scores: null, [finding], Leak: null, Approximate: null).RenderSummary()!;

        // The command line gets a cluster's summary as JSON, so the other outputs are rendered from what it reads.
        CentresSummary sites = CentresSummary.Of(0, new()) with { Summary = summary };
        string json = JsonSerializer.Serialize(sites, AdminJson.Default.CentresSummary);
        ModelSummary read = JsonSerializer.Deserialize(json, AdminJson.Default.CentresSummary)!.Summary!;
        string report = WebUtility.HtmlDecode(SummarySection.Draw(read));
        using JsonDocument dashboard = JsonSerializer.SerializeToDocument(SummaryText.Of(summary), PageJson.Options);

        Assert.Contains(words, RemoveSpaces(string.Concat(StudyText.Lines(read))), StringComparison.OrdinalIgnoreCase);
        Assert.Contains(words, RemoveSpaces(report), StringComparison.OrdinalIgnoreCase);
        Assert.Equal(finding.Describe(), dashboard.RootElement.GetProperty("warnings").EnumerateArray().Single().GetString());
    }

    private static string RemoveSpaces(string text) => string.Concat(text.Where(letter => !char.IsWhiteSpace(letter)));

    private static Finding CreateSample(string kind)
    {
        ConstructorInfo constructor = typeof(Finding).GetNestedType(kind)!.GetConstructors().Single();
        return (Finding)constructor.Invoke([.. constructor.GetParameters().Select(each => CreateArgument(each.ParameterType))]);
    }

    private static object? CreateArgument(Type type)
    {
        object[] samples = ["north", new[] { "north", "south" }, 3, 0.25];
        return Array.Find(samples, type.IsInstanceOfType) ?? Activator.CreateInstance(type);
    }
}
