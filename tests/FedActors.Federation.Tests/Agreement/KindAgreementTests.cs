using FedActors.Computations.Agreement;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Data.Sources;
using FedActors.Data.Tables.Options;
using FedActors.Hocon.Values;
using FedActors.Learning.Tables;

namespace FedActors.Federation.Tests.Agreement;

/// <summary>Lets sites describe real files, settles the kind of their column x, and lets them read again.</summary>
public sealed class KindAgreementTests : IDisposable
{
    private const int Rows = 240, CellMin = 5;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("fedactors-kinds-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("428 414 250|428 V57 414|250 428", ColumnKind.Category)]
    [InlineData("428 414|V57 V58", ColumnKind.Category)]
    [InlineData("02139 02140|94110 10001", ColumnKind.Category)]
    [InlineData("0 1 2 3|0 1 2 many", ColumnKind.Category)]
    [InlineData("40年 50年 70年|70年|50年 70年", ColumnKind.Number)]
    [InlineData("0 1|no yes", ColumnKind.YesNo)]
    internal void Sites_agree_on_the_narrowest_kind_that_fits_all_in_any_order(string values, ColumnKind expected)
    {
        foreach (int seed in Enumerable.Range(1, 4))
        {
            string[] files = Write(values, seed);
            new Random(seed).Shuffle(files);
            FederationOptions run = ReadRun();
            ColumnTable? settled = KindAgreement.Settle(run, known: null, files.Select(file => Describe(file, run, null)));

            // A site with one value and an alternating label has two equal halves.
            SiteTable[] again = [.. files.Select(file => Describe(file, run, settled, "data.csv.confirmed-copies=true"))];

            Assert.Null(KindAgreement.Settle(run, settled, again));
            Assert.Equal(expected, ColumnAgreement.Reach(run, [.. files.Zip(again)]).Draft.Schema.Columns[0].Kind);
            Assert.Equal($"{expected}", $"{KindAgreement.Conclude(run, settled, again).Find("x")!.Kind}");
        }
    }

    [Theory]
    [InlineData("1 2|m f")]
    [InlineData("1 2 3|1a 2a")]
    [InlineData("40kg 50kg 70kg|70lb")]
    public void Words_that_may_mean_the_numbers_of_another_site_are_asked_about(string values)
    {
        FederationOptions run = ReadRun();
        string[] files = Write(values, seed: 1);
        SiteTable[] sites = [.. files.Select(file => Describe(file, run, null))];

        Assert.Null(KindAgreement.Settle(run, known: null, sites));
        Assert.Contains(
            "column \"x\"", Assert.Throws<AgreementException>(() => ColumnAgreement.Reach(run, [.. files.Zip(sites)])).Message);
    }

    [Fact]
    public void A_node_of_an_earlier_release_is_not_asked_to_read_again()
    {
        FederationOptions run = ReadRun();
        SiteTable[] sites = [.. Write("428 414|428 V57", seed: 1).Select(file => Describe(file, run, null))];
        SiteTable Age(SiteTable site) => site with { Columns = [.. site.Columns.Select(own => own with { Choice = null })] };

        Assert.Null(KindAgreement.Settle(run, known: null, [Age(sites[0]), sites[1]]));
        Assert.NotNull(KindAgreement.Settle(run, known: null, [sites[0], Age(sites[1])]));
    }

    [Theory]
    [InlineData("kind = category, role = feature")]
    [InlineData("kind = number, role = feature")]
    public void A_run_s_table_does_not_lift_a_site_s_rule_for_identifiers(string row)
    {
        FederationOptions run = ReadRun($"data.table.x {{ {row} }}");

        SiteColumn column = Describe(WritePatients(), run, run.Data.Request.Table).Columns[0];

        Assert.NotNull(column.PassedOver);
        Assert.Empty(column.Words!);
    }

    [Theory]
    [InlineData("role = feature, guess = feature", false)]
    [InlineData("role = feature, guess = unused", true)]
    [InlineData("role = feature", true)]
    public void Only_a_role_that_the_steward_has_stated_is_a_declaration(string row, bool isDisclosed) => Assert.Equal(
        isDisclosed, Describe(WritePatients(), ReadRun(), null, $"data.table.x {{ {row} }}").Columns[0].Words is [_, ..]);

    [Theory]
    [InlineData("number", "428 V57 V58", "\"V5")]
    [InlineData("date", "2024-01-05 soon later", "is not a date")]
    [InlineData("yes-no", "0 1 2", "\"2\" is not yes or no")]
    public void A_stored_kind_is_not_guessed_again(string kind, string values, string expected)
    {
        DataOptions site = ReadSite(Write(values, seed: 1)[0], $"data.table.x.kind = {kind}");
        using SiteRows rows = SiteRows.Open(site, new() { Label = "y" });

        Assert.Contains(expected, rows.Table.Profile.Find("x")!.Doubt);
    }

    [Theory]
    [InlineData("x { role = feature, given = unused }", "y", "")]
    [InlineData("x { role = unused, given = unused }, z { role = row-key }", "y", "x z")]
    [InlineData("y { role = unused, given = label }, z { role = label, guess = feature }", "z", "x y")]
    public void An_edited_role_overrides_the_setting_that_gave_it_also_when_stored(string rows, string label, string ignored)
    {
        FederationOptions run = ReadRun("data.ignored = [x]", $"data.table {{ {rows} }}");
        FederationOptions stored = TabularSettings.Reader.ReadStored(EffectiveConfiguration.Json(run), "the store");

        Assert.Equal((label, ignored), (run.Data.Label, string.Join(' ', run.Data.Request.Ignored)));
        Assert.Equal(run.Data.Request, stored.Data.Request);
        Assert.Equal(run.Configuration, stored.Configuration);
    }

    [Theory]
    [InlineData("x.role = label", "data.label names \"y\"")]
    [InlineData("y { role = feature, given = label }", "no column is left to predict")]
    [InlineData("x.role = person, z.role = person", "only one column")]
    [InlineData("x.kind = number, X.kind = date", "the same column")]
    [InlineData("x.knd = number", "did you mean 'kind'")]
    public void A_table_that_contradicts_itself_or_a_setting_is_refused(string rows, string expected) =>
        Assert.Contains(expected, Assert.Throws<HoconException>(() => ReadRun($"data.table {{ {rows} }}")).Message);

    private static FederationOptions ReadRun(params string[] settings) => TabularSettings.Reader.ReadAlone(
        ConfigurationLoader.Parse("data { source = declared, label = y }, model.kind = softmax", "run.conf", settings));

    private static DataOptions ReadSite(string file, params string[] settings)
    {
        DataOptions data = TabularSettings.Reader.ReadForNode(
            ConfigurationLoader.Parse("data { source = csv, csv.file = none }", "node.conf", settings)).Data;
        return data with { Csv = data.Csv with { File = file } };
    }

    private static SiteTable Describe(string file, FederationOptions run, ColumnTable? table, params string[] own)
    {
        using SiteRows rows = SiteRows.Open(ReadSite(file, own), run.Data.RequestForSites with { Table = table });
        return SiteTable.Of(rows, CellMin);
    }

    private string WritePatients() => Write(string.Join(' ', Enumerable.Range(0, 24).Select(n => $"P{10_000 + (n * 37)}")), 1)[0];

    /// <param name="values">The values of each site, which bars separate.</param>
    private string[] Write(string values, int seed) =>
    [
        .. values.Split('|').Select((own, site) =>
        {
            (var random, string[] cells) = (new Random(seed + site), own.Split(' '));
            string file = Path.Combine(_directory.FullName, $"{site}.csv");
            File.WriteAllLines(file, Enumerable.Range(0, Rows)
                .Select(row => $"{cells[random.Next(cells.Length)]},{(row % 2 == 0 ? "ill" : "well")}").Prepend("x,y"));
            return file;
        }),
    ];
}
