using Contracts;
using FedActors.Computations.Agreement;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tables;

namespace FedActors.Federation.Tests.Agreement;

public sealed class SchemaMergeTests
{
    [Fact]
    public void Columns_belong_together_by_name_whatever_their_order_and_spelling()
    {
        SchemaDraft draft = Merge(
            ("anna", Table(["no", "yes"], Number("Age"), Words("ward", "icu", "Surgery"), Number("note"))),
            ("ben", Table(["Yes", "NO"], Words("Ward ", "surgery", "cardiology"), Number("age"))));
        Assert.Equal(["Age", "ward"], draft.Schema.Columns.Select(column => column.Name));
        Assert.Equal(["Surgery", "cardiology", "icu"], draft.Schema.Columns[1].Categories);
        Assert.Equal(["no", "yes"], draft.Schema.Label.Classes);
        Assert.True(draft.Schema.Label.IsYesNo);
        Assert.Equal("column \"note\" is skipped: ben has no such column", Assert.Single(draft.Notes));
        Assert.Equal(["note"], draft.Schema.Ignored);
    }

    [Fact]
    public void Columns_that_all_sites_have_and_nobody_can_use_are_named_with_the_reason()
    {
        string none = Refused(("anna", Of("vessels,y\n?,a\n?,b\n")), ("ben", Of("vessels,y\n?,a\n?,b\n")));
        Assert.Contains("column \"vessels\" is skipped: no site has a value in it", none, StringComparison.Ordinal);
        Assert.DoesNotContain("in common", none, StringComparison.Ordinal);
        Assert.Contains("no column in common", Refused(("anna", Of("age,y\n1,a\n2,b\n")), ("ben", Of("weight,y\n1,a\n2,b\n"))), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2027-01-01", "2027-01-01", false), InlineData("2027-01-03", "2027-01-03", false)]
    [InlineData("2027-01-03", "2027-01-04", true), InlineData("2027-01-01", "", true)]
    public void A_date_is_no_feature_if_each_site_has_only_one(string first, string second, bool isFeature)
    {
        static SiteTable Stamp(string one, string other) => Of($"age,exported,y\n31,{one},a\n45,{other},b\n");

        SchemaDraft draft = Merge(("anna", Stamp("2027-01-01", "2027-01-01")), ("ben", Stamp(first, second)));

        Assert.Equal(isFeature, draft.Schema.Columns.Any(column => column.Name == "exported"));
    }

    [Fact]
    public void A_column_with_one_outlier_among_equal_fractions_can_be_described()
    {
        double[] quantiles = [.. Enumerable.Repeat(0.7, 19), 100];
        var column = new ColumnProfile("dose", ColumnKind.Number)
        {
            Present = 20, Missing = 0, Mean = quantiles.Average(), Squares = 0.95 * 99.3 * 99.3, Quantiles = quantiles,
            Sample = Array.ConvertAll(quantiles, value => (float)value),
        };

        Assert.Equal(0, SiteColumn.Of(column, cellMin: 5).Magnitude);
    }

    [Fact]
    public void Codes_that_begin_with_0_at_some_sites_only_are_numbers_nowhere()
    {
        SchemaDraft draft = Merge(("anna", Table(["a", "b"], Number("x"), Words("zip", "02139", "10001"))), ("ben", Table(["a", "b"], Number("x"), Number("zip"))));
        Assert.Equal(["x"], draft.Schema.Columns.Select(column => column.Name));
        Assert.Contains("anna has codes with leading zeros in this column, but other sites have numbers", Assert.Single(draft.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_site_may_lack_a_class_that_others_have()
    {
        SchemaDraft draft = Merge(
            ("anna", Table(["asthma", "copd"], Number("x"))), ("ben", Table(["copd", "pneumonia"], Number("x"))), ("carla", Table(["pneumonia"], Number("x"))));
        Assert.Equal(["asthma", "copd", "pneumonia"], draft.Schema.Label.Classes);
    }

    [Fact]
    public void A_site_that_has_fewer_classes_is_named_because_its_words_may_mean_more()
    {
        SchemaDraft draft = Merge(("anna", Table(["0", "1", "2", "3"], Number("x"))), ("ben", Table(["0", "1"], Number("x"))));

        Assert.Equal(["0", "1", "2", "3"], draft.Schema.Label.Classes);
        string note = Assert.Single(draft.Notes);
        Assert.Contains("ben has \"0\", \"1\"", note, StringComparison.Ordinal);
        Assert.DoesNotContain("anna", note, StringComparison.Ordinal);
    }

    [Fact]
    public void A_column_without_a_value_at_one_site_is_what_the_others_have_in_it()
    {
        SchemaDraft draft = Merge(("anna", Of("vessels,ward,x,y\n0,icu,1,a\n3,surgery,2,b\n")), ("ben", Of("vessels,ward,x,y\n?,?,3,a\n?,?,4,b\n")));
        Assert.Equal([ColumnKind.Number, ColumnKind.Category, ColumnKind.Number], draft.Schema.Columns.Select(column => column.Kind));
        Assert.Equal(["icu", "surgery"], draft.Schema.Columns[1].Categories);

        draft = Merge(("anna", Of("x,vessels,y\n1,?,a\n2,?,b\n")), ("ben", Of("x,vessels,y\n3,?,a\n4,,b\n")));
        Assert.Equal("x", Assert.Single(draft.Schema.Columns).Name);
        Assert.Equal("column \"vessels\" is skipped: no site has a value in it", Assert.Single(draft.Notes));
    }

    [Fact]
    public void A_unit_goes_with_numbers_without_one_and_with_no_other()
    {
        SiteTable celsius = Of("temp,y\n36.5 °C,no\n39.1 °C,yes\n36.7 °C,no\n"), plain = Of("temp,y\n36.5,no\n39.1,yes\n"), fahrenheit = Of("temp,y\n98 °F,no\n101 °F,yes\n99 °F,no\n");
        Assert.Equal("°C", Merge(("anna", plain), ("ben", celsius)).Schema.Columns[0].Unit);
        Assert.Contains("°C at anna, °F at ben", Refused(("anna", celsius), ("ben", fahrenheit)), StringComparison.Ordinal);
    }

    [Fact]
    public void Percentages_count_as_the_numbers_of_sites_that_leave_the_sign_out()
    {
        SiteTable signed = Of("spo2,y\n97%,no\n89%,yes\n95 %,no\n"), plain = Of("spo2,y\n97,no\n61,yes\n"), shares = Of("spo2,y\n0.97,no\n0.89,yes\n");
        SchemaDraft draft = Merge(("anna", signed), ("ben", plain));
        Assert.Equal(("%", 128), (draft.Schema.Columns[0].Unit, draft.Schema.Columns[0].Deviation));
        Assert.Contains("12 % is read as 12", Assert.Single(draft.Notes), StringComparison.Ordinal);
        Assert.Null(Merge(("anna", signed), ("ben", shares)).Schema.Columns[0].Unit);
    }

    [Fact]
    public void Words_of_one_column_that_no_other_site_has_are_told_with_the_setting_that_maps_them()
    {
        SchemaDraft draft = Merge(("anna", Table(["a", "b"], Words("sex", "f", "m"))), ("ben", Table(["a", "b"], Words("sex", "female", "male"))));
        Assert.Contains("data.csv.spellings = { \"female\" = ..., \"male\" = ... }", Assert.Single(draft.Notes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("m w,m w,female male", "set at c: data.csv.spellings = { \"female\" = ..., \"male\" = ... }, replacing the dots with \"m\" or \"w\"")]
    [InlineData("female male,m w,m w", "set at a: data.csv.spellings = { \"female\" = ..., \"male\" = ... }, replacing the dots with \"m\" or \"w\"")]
    [InlineData("1 2,m w,m w,female male", "set at a: data.csv.spellings = { \"1\" = ..., \"2\" = ... }, and at d: data.csv.spellings = { \"female\" = ..., \"male\" = ... }")]
    public void The_odd_site_maps_its_words_and_not_the_many(string words, string setting)
    {
        Assert.Contains(setting, Refused(ByLetter(words)), StringComparison.Ordinal);
        Assert.Contains(setting, Assert.Single(Merge([.. words.Split(',').Select((own, i) => ($"{(char)('a' + i)}", Table(["x", "y"], Words("sex", own.Split(' ')))))]).Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void Sites_without_a_class_in_common_are_refused_with_both_their_words()
    {
        string said = Refused(("anna", Table(["alive", "dead"], Number("x"))), ("ben", Table(["survived", "died"], Number("x"))));
        Assert.Contains("anna has \"alive\", \"dead\"; ben has \"survived\", \"died\"", said, StringComparison.Ordinal);
        Assert.Contains("data.csv.spellings", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("alive died,alive dead,alive died", "a and c have", "set at b: data.csv.spellings = { dead = died }")]
    [InlineData("ill well unknown,ill healthy unknown", "a has", "set at b: data.csv.spellings = { healthy = well }")]
    [InlineData("alive died unknown,alive dead,alive", "a has", "set at b: data.csv.spellings = { dead = died }")]
    [InlineData("neg pos,neg positive,neg pos,neg", "a and c have", "set at b: data.csv.spellings = { positive = pos }")]
    [InlineData("none type-1,none type-one,none type-1", "a and c have", "set at b: data.csv.spellings = { \"type-one\" = \"type-1\" }")]
    [InlineData("1 2,0 1,1 2", "a and c have", "data.csv.spellings = { y { \"0\" = ..., \"1\" = ... } }, replacing the dots with \"1\" or \"2\"")]
    [InlineData("alive deceased,alive dead", "a has", "set at b: data.csv.spellings = { dead = deceased }")]
    [InlineData("healthy sick,healthy ill", "a has", "classes = [healthy, ill, sick] }")]
    [InlineData("none asthma,none yes", "a has", "set at b: data.csv.spellings = { yes = asthma }")]
    public void One_class_by_two_words_is_refused_with_the_setting_that_maps_it(string classes, string who, string setting)
    {
        string said = Refused(ByLetter(classes));
        Assert.Contains(who, said, StringComparison.Ordinal);
        Assert.Contains(setting, said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("adelie gentoo,adelie chinstrap,adelie")]
    [InlineData("alive dead,alive dead,alive")]
    [InlineData("none asthma,none copd flu")]
    [InlineData("none asthma,none copd")]
    [InlineData("ok scratch,ok dent,ok crack")]
    [InlineData("asthma copd,copd pneumonia")]
    [InlineData("gesund Asthma,gesund COPD,gesund")]
    [InlineData("0 1 2,0 1 3,0 1")]
    [InlineData("mild severe,mild severe dead,severe dead")]
    public void Classes_that_a_site_has_no_rows_of_are_no_spellings(string classes) =>
        Assert.Equal(classes.Split(' ', ',').Distinct().Order(StringComparer.Ordinal), Merge(ByLetter(classes)).Schema.Label.Classes);

    [Fact]
    public void A_column_that_one_site_misspells_is_not_passed_over_in_silence()
    {
        string said = Refused(("anna", Table(["a", "b"], Number("pressure"), Number("age"))), ("ben", Table(["a", "b"], Number("presure"), Number("age"))));
        Assert.Contains("anna has a column \"pressure\", but ben has \"presure\" instead", said, StringComparison.Ordinal);
    }

    [Fact]
    public void All_misspelled_columns_are_told_at_once_with_the_names_that_more_sites_have()
    {
        SiteTable usual = Table(["a", "b"], Number("pressure"), Number("temperature"), Number("age"));
        string said = Refused(("anna", Table(["a", "b"], Number("presure"), Number("Temperatur"), Number("age"))), ("ben", usual), ("carla", usual));
        Assert.Contains("ben and carla have a column \"temperature\", but anna has \"Temperatur\" instead", said, StringComparison.Ordinal);
        Assert.Contains("map them at anna: data.csv.spellings = { \"presure\" = \"pressure\", \"Temperatur\" = \"temperature\" };", said, StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_predicted_is_called_as_most_sites_call_it_whatever_their_capitals()
    {
        SiteTable Named(string label) => Table(["a", "b"], Number("x")) with { Label = label };
        Assert.Equal("readmitted", Merge(("anna", Named("Rückkehr")), ("ben", Named("readmitted")), ("carla", Named("Readmitted"))).Schema.Label.Name);
    }

    [Fact]
    public void Zeros_and_ones_go_with_words_for_no_and_yes_and_other_numbers_with_no_words()
    {
        SiteColumn binary = Number("smokes") with { IsBinary = true };
        SchemaColumn column = Merge(("anna", Table(["a", "b"], binary)), ("ben", Table(["a", "b"], Words("smokes", "no", "yes")))).Schema.Columns[0];
        Assert.Equal((ColumnKind.YesNo, 2), (column.Kind, column.Width));
        Assert.Contains("has dates at ben and numbers at anna", Refused(("anna", Table(["a", "b"], Number("x"))), ("ben", Table(["a", "b"], new SiteColumn("x", ColumnKind.Date)))), StringComparison.Ordinal);
        Assert.Contains("numbers at anna and text at ben", Refused(("anna", Table(["a", "b"], Number("x"))), ("ben", Table(["a", "b"], Words("x", "high", "low")))), StringComparison.Ordinal);
    }

    [Fact]
    public void Names_and_numbers_of_patients_are_passed_over_and_said()
    {
        SiteColumn name = Words("name") with { PassedOver = "every value is different" };
        SchemaDraft draft = Merge(("anna", Table(["a", "b"], name, Number("x"))), ("ben", Table(["a", "b"], name, Number("x"))));
        Assert.Equal("x", Assert.Single(draft.Schema.Columns).Name);
        Assert.Contains("every value is different", Assert.Single(draft.Notes), StringComparison.Ordinal);

        string remarks = string.Concat(Enumerable.Range(0, 1001).Select(i => $"w{i}z;{i % 7};{(i % 2 == 0 ? "a" : "b")}\n"));
        Assert.Contains("column \"remark\" is skipped: at anna every value is different",
            Merge(("anna", Of($"remark;x;y\n{remarks}")), ("ben", Of("remark;x;y\nlow;1;a\nhigh;2;b\nlow;3;a\n"))).Notes);
    }

    [Fact]
    public void What_one_site_takes_for_missing_the_run_does_unless_it_is_a_value_elsewhere()
    {
        SiteTable anna = Table(["a", "b"], Number("x")) with { MissingWords = ["-999", "Unknown"] }, ben = Table(["a", "b"], Number("x")), carla = Table(["a", "b", "unknown"], Number("x"));
        SchemaDraft draft = Merge(("anna", anna), ("ben", ben));
        Assert.Equal(["-999", "Unknown"], draft.Schema.MissingWords);
        Assert.Contains("declared by other sites (\"-999\", \"Unknown\") also apply at ben;", Assert.Single(draft.Notes), StringComparison.Ordinal);
        Assert.Equal(["-999"], Merge(("anna", anna), ("carla", carla)).Schema.MissingWords);
        Assert.Empty(Merge(("ben", ben), ("carla", carla)).Schema.MissingWords);

        SiteTable only = ben with { MissingWords = ["", "NA"] };
        Assert.Equal(["", "NA"], Merge(("anna", only), ("ben", only)).Schema.MissingWords);
        Assert.Equal(["NA"], Merge(("anna", only), ("ben", ben)).Schema.MissingWords);
    }

    [Fact]
    public void A_number_and_a_class_to_predict_do_not_go_together() =>
        Assert.Contains("ben predicts a number", Refused(("anna", Table(["a", "b"], Number("x"))), ("ben", Table(null, Number("x")))), StringComparison.Ordinal);

    [Fact]
    public void What_the_runs_file_says_is_not_guessed()
    {
        var written = new Schema { Label = new SchemaLabel("y") { Classes = ["alive", "dead", "died", "survived"] }, Columns = [] };
        (string, SiteTable)[] sites = [("anna", Table(["alive", "dead"], Number("x"), Number("z"))), ("ben", Table(["survived", "died"], Number("x"), Number("z")))];
        Assert.Equal((4, 2), (new SchemaMerge(sites, written).Run().Schema.Label.Classes.Count, new SchemaMerge(sites, written).Run().Schema.Columns.Count));
        Schema whole = written with { Columns = [new SchemaColumn("x", ColumnKind.Number)] };
        Assert.Equal(("x", 8.0), (new SchemaMerge(sites, whole).Run().Schema.Columns is [var only] ? (only.Name, only.Deviation) : default));
    }

    [Fact]
    public void Codes_that_a_site_tells_apart_are_not_merged_as_synonyms_of_yes()
    {
        Schema schema = Merge(("a", Table(["N", "O", "S"], Words("nodes", "0", "1", "X")))).Schema;

        Assert.Equal(["N", "O", "S"], schema.Label.Classes);
        Assert.Equal(["0", "1", "X"], schema.Columns[0].Categories);
    }

    /// <summary>Returns sites named a, b, c and so on, with the given classes.</summary>
    [Theory]
    [InlineData("m f,male female", true)]
    [InlineData("m f,male female unknown", true)]
    [InlineData("m f,male female,M1 F1", true)]
    [InlineData("low mid high,low mid high top,l h", true)]
    [InlineData("MO OK,IA KS,NE", false)]
    [InlineData("NY,CA,TX", false)]
    [InlineData("NY,NY,CA", false)]
    [InlineData("NY NJ,CA", false)]
    [InlineData("Albany Troy Utica,Fresno Napa Irvine,Austin Waco Plano", false)]
    [InlineData("Albany Troy,Fresno Napa Irvine Chico", false)]
    [InlineData("Clark Dallas,Douglas Jackson Orange,Jackson Lincoln Marion", false)]
    public void Disjoint_levels_are_a_warning_only_if_they_could_be_spellings(string levels, bool warns)
    {
        SchemaDraft draft = Merge(
            [.. levels.Split(',').Select((own, site) => ($"s{site}", Table(["no", "yes"], Words("x", own.Split(' ')))))]);

        Assert.Equal(warns, Assert.Single(draft.Notes).Contains("data.csv.spellings", StringComparison.Ordinal));
        Assert.Equal(warns ? [] : draft.Notes, draft.Remarks);
    }

    [Fact]
    public void Each_kind_of_note_appears_once_with_its_columns()
    {
        SiteColumn id = Number("id") with { PassedOver = "it is a row number" };
        SchemaDraft draft = Merge(
            ("anna", Table(["no", "yes"], id, Words("clinic", "Anna"), Words("state", "NY"), Number("pulse"), Number("weight"))),
            ("ben", Table(["no", "yes"], id, Words("clinic", "Ben"), Words("state", "CA"))));

        Assert.Equal(
            ["each of the columns \"pulse\", \"weight\" is skipped: ben has no such column"], draft.Notes.Except(draft.Remarks));
        Assert.Equal(
            [
                "column \"id\" is skipped: at anna and ben it is a row number",
                "each of the columns \"clinic\", \"state\" has separate levels at different sites",
            ],
            draft.Remarks);
    }

    private static (string, SiteTable)[] ByLetter(string classes) => [.. classes.Split(',').Select((words, site) => ($"{(char)('a' + site)}", Table(words.Split(' '), Number("x"))))];

    private static SchemaDraft Merge(params (string, SiteTable)[] sites) => new SchemaMerge(sites).Run();

    private static string Refused(params (string, SiteTable)[] sites) => Assert.Throws<AgreementException>(() => Merge(sites)).Message;

    private static SiteTable Table(IReadOnlyList<string>? classes, params SiteColumn[] columns) => new("y", columns) { Classes = classes, RowsMagnitude = 5 };

    private static SiteColumn Number(string name) => new(name, ColumnKind.Number) { Magnitude = 3 };

    private static SiteTable Of(string text)
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["a.csv"], text);
        return SiteTable.Of(Data.Tables.Table.Open(directory["a.csv"], new TableOptions { Label = "y" }).Profile, new TableOptions { Label = "y" }, cellMin: 1);
    }

    private static SiteColumn Words(string name, params string[] words) => new(name, ColumnKind.Category) { Words = words };
}
