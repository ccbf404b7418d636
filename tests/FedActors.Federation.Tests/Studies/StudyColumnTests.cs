using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Computations.Agreement;
using FedActors.Core;
using FedActors.Data.Options;
using FedActors.Data.Requests;
using FedActors.Data.Sources;
using static FedActors.Federation.Tests.Studies.StudyTrial;

namespace FedActors.Federation.Tests.Studies;

/// <summary>Tests how tables are converted to the columns of a study.</summary>
public sealed class StudyColumnTests
{
    [Theory]
    [InlineData("y,x\n1,16777217.125\n2,1e-40\n3,0.1", "", 16777217.125, 1e-40, 0.1)]
    [InlineData("y;x\n1;1.234,5\n2;1.234\n3;0,1", "", 1234.5, 1234, 0.1)]
    [InlineData("y,x\n1,\"1,234\"\n2,1.234\n3,0.5", "", 1234, 1.234, 0.5)]
    [InlineData("y,x\n1,007\n2,120\n3,033", "", 7, 120, 33)]
    [InlineData("y,x\n1,70 kg\n2,80.5 kg\n3,1 kg", "", 70, 80.5, 1)]
    [InlineData("y,x\n1,1970-01-02\n2,1970-02-01\n3,1969-12-31", "", 1, 31, -1)]
    [InlineData("y,x\n1,5\n2,5\n3,-999\n4,n/a\n5,5", "data.csv.missing = [-999]", 5, 5, 5)]
    [InlineData("y,x,z\n1,1,a\n2,2,b\n3,3,a\n4,4,a", "data.where = \"z = a\"", 1, 3, 4)]
    public void Numbers_arrive_as_they_are_written(string table, string settings, double first, double second, double third) =>
        Assert.Equal([first, second, third], new StudyTrial(Glm("y ~ x", settings), [table]).Column(0, "x"));

    [Theory]
    [InlineData("1.62", "1.85", true)]
    [InlineData("50", "75", false)]
    [InlineData("0", "0", false)]
    public void A_site_with_far_smaller_values_may_use_another_unit(string first, string second, bool isAsked)
    {
        Exception? error =
            Record.Exception(() => new StudyTrial(Glm("y ~ x"), ["y,x\n1,170\n2,181", $"y,x\n1,{first}\n3,{second}"]));

        Assert.Equal(isAsked, error is not null);
        Assert.True(error is null or AgreementException { Questions: [FedActors.Core.Findings.Finding.OtherUnits] });
    }

    [Fact]
    public void A_part_of_a_name_with_signs_gets_the_advice_to_quote_it() => Assert.Contains("write `fu-days` in backquotes",
        Assert.ThrowsAny<MalformedInputException>(() => new StudyTrial(Glm("y ~ fu-days", ""), ["y,fu-days\n1,2\n2,5\n3,4"])).Message);

    [Theory]
    [InlineData("x", "", "b,B ,b,a", "c,a,a,c", "a b c")]
    [InlineData("x", "analysis.reference.x = C", "b,b,a,a", "c,a,a,c", "c a b")]
    [InlineData("x", "analysis.levels.x = [low, high, none]", "high,low,low,high", "none,none,none,none", "low high none")]
    [InlineData("factor(x)", "", "10,2,2.0,1", "2,10,10,2", "1 2 10")]
    [InlineData("factor(x)", "", "1,2,>2,2", "1,2,2,1", "1 2 >2")]
    [InlineData("factor(x)", "", "0,1,X,1", "0,1,1,0", "0 1 X")]
    [InlineData("factor(x)", "", "1,unknown,2,1", "none,none,none,none", "1 2 none unknown")]
    [InlineData("factor(x)", "", "1.1,1.10,2,2", "1.1,1.10,2,2", "1.1 1.10 2")]
    [InlineData("x", "analysis.reference.x = none", "1,2,none,2", "1,2,2,1", "none 1 2")]
    [InlineData("x", "analysis.levels.x = [EU, NA]", "EU,NA,NA,EU", "NA,NA,NA,NA", "EU NA")]
    [InlineData("x", "data.csv.spellings.x { AA = two, Aa = one, aa = zero }", "AA,Aa,aa,AA", "aa,Aa,aa,AA", "one two zero")]
    [InlineData("x", "", "ja,nein,ja,ja", "1,0,0,1", "nein ja")]
    [InlineData("x", "", "N,O,S,N", "S,N,N,S", "N O S")]
    [InlineData("x", "", "drug,none,drug,none", "none,none,none,none", "drug none")]
    public void Levels_are_those_of_all_sites_with_the_reference_first(
        string term, string settings, string a, string b, string levels)
    {
        static string Of(string cells) => Table("y,x", 4, row => $"{row * row},{cells.Split(',')[row]}");

        var trial = new StudyTrial(Glm($"y ~ {term}", settings), [Of(a), Of(b)]);

        Assert.Equal(levels.Split(' '), trial.Study.Column("x").Levels);
        Assert.Equal(8, trial.Run().Participants.Analysed);
    }

    [Theory]
    [InlineData("y,x\n1,alive.\n2,dead", "\"alive\" and \"alive.\" are treated as separate levels")]
    [InlineData("y,x\n1,alive\n2,died", "are treated as separate levels")]
    [InlineData("y,x\n1,A\n2,D", "no level in common")]
    public void Levels_that_may_mean_the_same_stay_apart_and_get_a_note(string table, string note) =>
        Assert.Contains(note, Assert.Single(new StudyTrial(Glm("y ~ x"), ["y,x\n1,alive\n2,dead", table]).Study.Notes!));

    [Theory]
    [InlineData("COPD", "Coma", false)]
    [InlineData("北京一厂", "北京二厂", false)]
    [InlineData("asthma", "astma", true)]
    public void Among_several_levels_only_a_slip_is_taken_for_another_spelling(string one, string other, bool warns)
    {
        string[] tables = [$"y,x\n1,flu\n2,gout\n3,{one}", $"y,x\n1,flu\n2,gout\n3,{other}"];

        Assert.Equal(warns, new StudyTrial(Glm("y ~ x"), tables).Study.Notes is not null);
    }

    [Fact]
    public void A_level_of_incomplete_rows_only_is_dropped_as_in_R() =>
        Assert.Equal(["b", "c"], new StudyTrial(Glm("y ~ x"), ["y,x\n,a\n1,b\n2,c\n4,c"]).Study.Column("x").Levels);

    [Fact]
    public void A_site_that_has_not_measured_a_number_has_no_complete_rows()
    {
        var trial =
            new StudyTrial(Glm("y ~ x"), [Table("y,x", 9, row => $"{row % 4},{row}"), "y,x\n1,not measured\n2,not measured"]);

        Assert.Equal(
            [(9, 0), (0, 2)], trial.Run().Participants.Sites.Select(site => (site.Analysed!.Value, site.Incomplete!.Value)));
    }

    [Fact]
    public void A_rare_level_is_neither_named_nor_merged_until_the_run_declares_it()
    {
        string[] tables =
            [.. Enumerable.Repeat(Table("y,x", 30, row => $"{row % 7},{(row < 2 ? "rare" : row % 2 == 0 ? "even" : "odd")}"), 3)];
        var trial = new StudyTrial(Glm("y ~ x"), tables, cellMin: 5, isMasked: true);

        Assert.All(trial.Descriptions, site => Assert.Equal(["even", "odd"], site.Table.Columns[1].Words));
        Assert.Contains("analysis.levels", Assert.Throws<MalformedInputException>(() => trial.Run()).Message);
        Assert.Equal(
            ["(Intercept)", "xodd", "xrare"],
            new StudyTrial(Glm("y ~ x", "analysis.levels.x = [even, odd, rare]"), tables, 5, true)
                .Run().Analyses[0].Terms!.Select(term => term.Name));
    }

    [Fact]
    public void The_dot_keeps_a_column_that_is_constant_at_a_site_and_refuses_an_identifier()
    {
        string[] tables = [.. Enumerable.Range(0, 2)
            .Select(site => Table("patient_id,y,urban,site", 30, row => $"P{site}{row:000},{row % 7},{site},x{site}"))];

        Assert.Contains("patient_id", Assert.Throws<DataRequestException>(() => new StudyTrial(Glm("y ~ ."), tables)).Message);
        Assert.Equal(["y", "urban"],
            new StudyTrial(Glm("y ~ .", "data.ignored = [patient_id]"), tables).Study.Columns.Select(column => column.Name));
    }

    [Fact]
    public void A_description_of_all_columns_leaves_out_one_that_no_site_may_describe()
    {
        var trial = new StudyTrial(
            "analysis.kind = describe", [Table("age,note", 30, row => $"{40 + (row % 9)},{(row < 2 ? "call" : "")}")], 5);

        Assert.Contains("\"note\" is omitted", Assert.Single(trial.Run().Study.Notes!));
    }

    [Theory]
    [InlineData("analysis.kind = describe", "analysis")]
    [InlineData("model.kind = trees, data.label = y", "data")]
    public void A_column_that_resembles_an_identifier_is_reported_as_skipped_unless_it_is_named(string settings, string section)
    {
        string[] tables = [Table("y,age,contract", 60, row => $"{row % 2},{40 + (row % 9)},{1000 + (row * 37)}")];
        Study named = new StudyTrial($"{settings}, {section}.columns = [age, contract]", tables).Study;

        Assert.Contains("\"contract\" is skipped", Assert.Single(new StudyTrial(settings, tables).Run().Study.Notes!));
        Assert.Contains("contract", named.Columns.Select(column => column.Name));
    }

    [Fact]
    public void An_unknown_status_is_missing_and_not_a_censoring() => Assert.Equal(20, new StudyTrial(
        "analysis { kind = kaplan-meier, formula = \"Surv(t, status) ~ 1\", event = 2 }",
        [Table("t,status", 30, row => $"{5 + row},{(row % 3 == 0 ? "unknown" : row % 3)}")]).Tables[0].Rows);

    [Fact]
    public void An_unknown_column_is_named_with_the_nearest_offered_one()
    {
        var error = Assert.Throws<DataRequestException>(() => new StudyTrial(Glm("y ~ wieght"), ["y,weight,secret\n1,2,3"]));

        Assert.Contains("Did you mean \"weight\"?", error.ForOperator);
        Assert.DoesNotContain("secret", error.ForOperator);
    }

    [Theory]
    [InlineData("y ~ .", "", "y,z\n1,2\n2,3", "b has no column \"x\"")]
    [InlineData("y ~ x", "", "y,x\n1,low\n2,high", "numbers at a and text at b")]
    [InlineData("y ~ x", "", "y,x\n1,5 lb\n2,7 lb\n3,9 lb", "kg at a, lb at b")]
    [InlineData("y ~ x", "analysis.reference.xx = 2", "y,x\n1,5\n2,7", "no analysis uses. Did you mean \"x\"?")]
    public void Tables_that_do_not_go_together_are_refused(string formula, string settings, string table, string message) =>
        Assert.Contains(
        message, Assert.Throws<AgreementException>(() =>
            new StudyTrial(Glm(formula, settings), ["y,x\n1,2 kg\n2,3 kg\n3,5 kg", table])).Message);

    [Fact]
    public void Parquet_numbers_keep_every_bit()
    {
        using var directory = new Contracts.TemporaryDirectory();
        double?[] written = [Math.PI, null, 1.234, -1e-300, 123456789.12345679];
        using (var file = new ParquetSharp.ParquetFileWriter(directory["t.parquet"], [new ParquetSharp.Column<double?>("x")]))
        {
            file.AppendRowGroup().NextColumn().LogicalWriter<double?>().WriteBatch(written);
            file.Close();
        }

        var data = new DataOptions { Source = DataSource.Csv, Csv = new() { File = directory["t.parquet"] } };
        using SiteRows rows = SiteRows.OpenForStudy(data, DataRequest.None, ["x"]);
        StudyTable table = StudyTable.Read(rows, new([]), new("", ["x"]));

        Assert.Equal(written.OfType<double>(), table.CompleteRows.Select(row => table.Columns[0].Values[row]));
    }

    [Fact]
    public void Groups_are_numbered_among_the_complete_rows() => Assert.Equal(
        [0, 1, 0, 2], new StudyTrial(Glm("y ~ x", "data.csv.group = who"), ["y,x,who\n,1,p\n1,2,q\n2,1,r\n3,5,Q\n4,4,"])
            .Column(0, Study.GroupColumn));
}
