using System.Text.Json;
using System.Text.Json.Serialization;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Sources;
using FedActors.Data.Requests;
using FedActors.Data.Schemas;
using FedActors.Data.Sources;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Scanning;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Learning.Tables;

namespace FedActors.Federation.Tests.DataSets;

public sealed partial class SiteRowsTests : IDisposable
{
    private readonly Wards _wards = new(Wards.Rows(90));

    [Theory]
    [InlineData("csv.label = died, ignored = [name]", "died: age stay ward")]
    [InlineData("label = died, columns = [AGE, ward]", "died: age ward")]
    [InlineData("csv { label = died, ignored = [name] }, label = ward", "ward: age stay")]
    [InlineData("csv.label = died, label = stay, regression = true, columns = [age, died]", "stay: age died")]
    [InlineData("csv { label = stay, regression = true }, label = died, ignored = [name]", "died: age ward")]
    [InlineData("label = died, ignored = [name, ward], where = \"ward != icu\"", "died: age stay")]
    public void A_run_chooses_label_and_columns_and_never_gets_the_own_label_or_row_numbers_unasked(string data, string expected)
    {
        Schema schema = _wards.Load(data).Schema!;

        Assert.Equal(expected, $"{schema.Label.Name}: {string.Join(' ', schema.Columns.Select(column => column.Name))}");
    }

    [Fact]
    public void A_site_and_a_local_run_train_on_the_same_examples()
    {
        const string Request = "label = ward, columns = [age, stay], test-share = 0.25, where = \"age >= 118 and died = no\"";
        FederationOptions local = _wards.Run($"csv.label = died, {Request}"), site = _wards.Run("csv.label = died");
        using SiteRows rows = SiteRows.Open(site.Data, Texts.Options($"data {{ source = declared, {Request} }}").Data.RequestForSites);

        SiteExamples here = ExampleSources.Require(local), there = ExampleSources.Require(site with { Data = rows.Data });

        Assert.Equal(Enumerable.Range(59, 36).Select(half => 2 * half), Wards.AgesOf(there.Train[0]).Concat(Wards.AgesOf(there.Test)).Order());
        Assert.Equal(here.Train[0].Features.ToArray(), there.Train[0].Features.ToArray());
        Assert.Equal(here.Test.Labels.ToArray(), there.Test.Labels.ToArray());
        Assert.Equal((36, 153.0), (rows.Table.Profile.Rows, rows.Table.ProfileBy(there.Schema! with { MissingWords = ["-1"] }).Find("age")!.Mean));
    }

    [Theory]
    [InlineData("csv.ignored = [name]")]
    [InlineData("csv.key = name")]
    [InlineData("csv.group = name")]
    [InlineData("ignored = [name]")]
    [InlineData("columns = [age, ward]")]
    public void A_run_cannot_reach_a_column_that_the_site_excludes_nor_tell_it_from_an_absent_one(string own)
    {
        DataOptions source = _wards.Source($"csv.label = died, {own}");
        Func<string, DataRequest>[] requests = [name => new() { Label = name }, name => new() { Columns = [name] }, name => new() { Where = $"{name} = P01" }];
        string Told(DataRequest request) => Assert.Throws<DataRequestException>(() => SiteRows.Open(source, request)).ForOperator;

        Assert.All(requests, request => Assert.Equal(Told(request("absent")).Replace("absent", "Name", StringComparison.Ordinal), Told(request("Name"))));

        using SiteRows rows = SiteRows.Open(source, DataRequest.None);
        var schema = new Schema { Label = new("died") { Classes = ["no", "yes"] }, Columns = [new("name", ColumnKind.Category) { Categories = ["P01", "P02"], FillCategory = "P02" }] };
        Assert.Throws<DataRequestException>(() => ExampleSources.Require(_wards.Run("label = died") with { Data = rows.Data with { AgreedSchema = schema } }));
    }

    [Theory]
    [InlineData("where = \"age > 500\"")]
    [InlineData("where = \"wart = icu\"", "ward")]
    [InlineData("ignored = [stai]", "stay")]
    [InlineData("label = age")]
    [InlineData("label = name, regression = true")]
    public void The_operator_hears_only_the_words_of_a_failed_request_and_the_nearest_name(string request, string? near = null)
    {
        DataRequest asked = Texts.Options($"data {{ source = declared, {request} }}").Data.Request;

        string told = Assert.Throws<DataRequestException>(() => SiteRows.Open(_wards.Source(), asked)).ForOperator;

        Assert.All(["ward", "stay", "died", "90", "P0", "surgery"],
            word => Assert.Equal(word == near, told.Contains(word, StringComparison.Ordinal)));
    }

    [Fact]
    public void An_excluded_column_is_never_suggested()
    {
        DataOptions source = _wards.Source("csv { label = died, ignored = [ward] }");

        string told = Assert.Throws<DataRequestException>(() => SiteRows.Open(source, new() { Where = "wart = icu" })).ForOperator;

        Assert.DoesNotContain("ward", told, StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_that_no_row_has_and_an_ignored_column_of_other_sites_are_only_noted()
    {
        using SiteRows rows = SiteRows.Open(_wards.Source(), new() { Where = "ward in (icu, dental)", Ignored = ["days_to_death"] });

        Assert.Contains("data.where names \"dental\", which cannot be found in any row of column \"ward\"", rows.Notes);
        Assert.Contains("data.ignored lists \"days_to_death\", which is not a column at this site", rows.Notes);
        Assert.Throws<DataRequestException>(() => _wards.Load("label = died, ignored = [days_to_death]"));
    }

    [Fact]
    public void A_run_only_narrows_the_filter_of_the_site()
    {
        using SiteRows rows = SiteRows.Open(_wards.Source("label = died, where = \"age < 110\""), new() { Where = "age > 107 or age > 150" });

        Assert.Equal([10, 11], rows.Table.Lines);
    }

    [Fact]
    public void Selected_rows_are_spelled_as_the_whole_column_is()
    {
        using var wards = new Wards(["dose;seen;zip;form;died", "1,5;13/02/2024;02139;x;no", "2,5;14/02/2024;02139;x;no", "1,250;01/02/2024;10115;;yes", "1,750;03/02/2024;20095;;yes"]);
        using SiteRows rows = SiteRows.Open(wards.Source(), new() { Where = "died = yes" });
        TableProfile profile = rows.Table.Profile;

        Assert.All(profile.Columns, column => Assert.Null(column.Doubt));
        Assert.Equal((1.5, new DateOnly(2024, 2, 2).DayNumber - new DateOnly(1970, 1, 1).DayNumber), (profile.Find("dose")!.Mean, profile.Find("seen")!.Mean));
        Assert.Equal((ColumnKind.Category, new CategoryCount("no", 2)), (profile.Find("zip")!.Kind, profile.Find("form")!.Categories.Single()));
    }

    [Fact]
    public void Fingerprints_depend_on_content_alone_and_tell_equal_rows_apart()
    {
        using var one = new Wards(["a,b,died,export", "1,x1,no,mon", "2,x2,yes,mon", "1,x1,no,mon", "3,x2,no,mon"]);
        using var other = new Wards(["died,export,B,a", "no,tue,x2,3.0", "no,tue,x1,1.0", "no,tue,x1,1.0", "yes,tue,x2,2.0"]);
        const string Own = "csv { label = died, ignored = [export] }";
        using SiteRows all = SiteRows.Open(one.Source(Own), DataRequest.None), some = SiteRows.Open(other.Source(Own), new() { Label = "b", Where = "died = no" });

        Assert.Equal(4, all.Fingerprints.Distinct().Count());
        Assert.Equal([all.Fingerprints[3], all.Fingerprints[0], all.Fingerprints[2]], some.Fingerprints);
        Assert.Equal([2, 4, 5], all.Only(some.Fingerprints.ToHashSet()).Table.Lines);
    }

    [Fact]
    public void A_run_keeps_its_rows_when_the_file_is_rewritten_and_the_next_run_reads_it_afresh()
    {
        FederationOptions site = _wards.Run("csv { label = died, test-share = 0 }");
        using SiteRows rows = SiteRows.Open(site.Data, new() { Where = "age < 104" });

        File.WriteAllLines(_wards.Path, Wards.Rows(120).Where((_, line) => line is 0 or > 2));
        using SiteRows next = SiteRows.Open(site.Data, DataRequest.None);

        Assert.Equal([100, 101, 102, 103], Wards.AgesOf(ExampleSources.Require(site with { Data = rows.Data }).Train[0]));
        Assert.Equal(118, next.Table.Profile.Rows);
    }

    [Theory]
    [InlineData("", "{}")]
    [InlineData("csv { label = y, ignored = [a], regression = true, test-share = 0.3 }", "{\"Label\":\"y\",\"Regression\":true,\"Ignored\":[\"a\"],\"TestShare\":0.3}")]
    [InlineData("csv { regression = false, test-share = 0.1 }", "{\"Regression\":false,\"TestShare\":0.1}")]
    [InlineData("set = s, label = z, ignored = [b], csv { label = y, regression = true, ignored = [a] }", "{\"Set\":\"s\",\"Label\":\"z\",\"Ignored\":[\"b\",\"a\"]}")]
    public void Sites_are_asked_for_what_the_run_file_writes_also_after_the_store(string data, string json)
    {
        FederationOptions run = Texts.Options($"data {{ source = declared\n{data} }}"), stored = Texts.Options(EffectiveConfiguration.Json(run));
        DataRequest expected = JsonSerializer.Deserialize(json, RequestJson.Default.DataRequest)!;

        Assert.Equal((expected, expected, json == "{}"), (run.Data.RequestForSites, stored.Data.RequestForSites, expected.IsEmpty));
        Assert.Equal(run.Configuration, stored.Configuration);
    }

    [Fact]
    public void A_request_counts_for_the_identity_only_where_it_is_set()
    {
        static string Of(string data) => Texts.Options($"data {{ source = declared\n{data} }}").Configuration.ToString();

        Assert.Equal(Of(""), Of("csv { test-share = 0.1, regression = false }, split = shuffled"));
        Assert.All(["set = s", "label = y", "regression = false", "columns = [a]", "ignored = [a]", "test-share = 0.1", "where = \"a = 1\""], data => Assert.NotEqual(Of(""), Of(data)));
    }

    [Theory]
    [InlineData("source = blobs, where = \"a = 1\"", "applies only to tables")]
    [InlineData("source = declared, label = y, ignored = [Y]", "also in data.label")]
    [InlineData("source = declared, columns = [a], csv.ignored = [a]", "also in data.columns")]
    public void A_request_that_no_table_can_meet_is_refused_in_the_configuration(string data, string problem) =>
        Assert.Contains(problem, Assert.Throws<HoconException>(() => Texts.Options($"data {{ {data} }}")).Message, StringComparison.Ordinal);

    public void Dispose() => _wards.Dispose();

    [JsonSerializable(typeof(DataRequest))]
    private sealed partial class RequestJson : JsonSerializerContext;
}
