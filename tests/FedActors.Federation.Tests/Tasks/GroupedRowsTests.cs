using Contracts;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sources;
using FedActors.Core;
using FedActors.Learning.Datasets;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Uses 60 patients with four visits each. The height identifies the patient of an example.</summary>
public sealed class GroupedRowsTests
{
    [Theory]
    [InlineData("seed = 1")]
    [InlineData("seed = 2, partition.test-share = 0.3")]
    [InlineData("seed = 3, partition { kind = dirichlet, examples-min = 2, test-share = 0.3 }")]
    public void No_patient_is_in_two_sets_however_the_number_is_spelt(string settings)
    {
        SiteExamples examples = Load(row => $"{(row < 100 ? "P" : " p")}{row % 60:000}", $"data.csv.group = \"Patient ID\", {settings}");

        ExampleSet[] sets = [examples.Test, .. examples.Train, .. examples.LocalTest];
        Assert.Equal((240, 60), (sets.Sum(set => set.Count), sets.Sum(set => set.Features.ToArray().Distinct().Count())));
        int tested = examples.Test.Features.ToArray().Distinct().Count();
        Assert.InRange(tested, 10, 20);
        Assert.Contains(
            $"rows with the same \"Patient ID\" stay together: {tested} of 60 groups are held out for testing, with {4 * tested} rows",
            examples.Notes);
    }

    [Fact]
    public void Rows_without_a_number_are_drawn_one_by_one()
    {
        static float[] ListTested(Func<int, string> patientOf, string settings) => Load(patientOf, settings).Test.Features.ToArray();
        static string Missing(int row) => row % 2 == 0 ? "" : "NA";

        // Only the stable split draws a row without a person as it would without the column.
        Assert.Equal(
            ListTested(row => $"P{row}", "data.split = stable"),
            ListTested(Missing, "data { split = stable, csv.group = patient_id }"));
        Assert.InRange(ListTested(Missing, "data.csv.group = patient_id").Length, 30, 90);
    }

    [Theory]
    [InlineData("P", 60, "", true)]
    [InlineData("47", 60, "", true)]
    [InlineData("P", 240, "", false)]
    [InlineData("47", 240, "", false)]
    [InlineData("47000", 240, "", false)]
    [InlineData("P", 60, "data.csv.test-share = 0", false)]
    public void The_setting_is_named_where_patients_come_again_and_rows_are_tested(string prefix, int patients, string settings, bool isNamed) =>
        Assert.Equal(isNamed, Load(row => $"{prefix}{row % patients:000}", settings).Notes.Any(note => note.Contains("data.csv.group = \"patient_id\"", StringComparison.Ordinal)));

    [Fact]
    public void A_column_that_is_not_there_is_refused() =>
        Assert.Contains("\"customer\"", Assert.Throws<MalformedInputException>(() => Load(row => $"P{row}", "data.csv.group = customer")).Message, StringComparison.Ordinal);

    private static SiteExamples Load(Func<int, string> patientOf, string settings)
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllLines(directory["visits.csv"], ["patient_id,height,ill", .. Enumerable.Range(0, 240).Select(row => $"{patientOf(row)},{140 + (row % 60)},{row % 2}")]);
        return ExampleSources.Require(Texts.Options($"data {{ source = csv, centres = 3, csv {{ file = visits.csv, label = ill, test-share = 0.25 }} }}, run.cohort = 3\n{settings}"), directory.Path);
    }
}
