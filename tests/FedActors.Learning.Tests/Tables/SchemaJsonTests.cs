using FedActors.Core;
using FedActors.Data.Schemas;
using FedActors.Learning.Tables;

namespace FedActors.Learning.Tests.Tables;

public sealed class SchemaJsonTests
{
    private static readonly Schema Patients = new()
    {
        Label = new SchemaLabel("sick") { Classes = ["no", "yes"], IsYesNo = true },
        Columns =
        [
            new SchemaColumn("age", ColumnKind.Number) { Mean = 54.5, Deviation = 9.25, Limit = 5, FillNumber = 54.5 },
            new SchemaColumn("ward", ColumnKind.Category) { Categories = ["icu", "surgery"], FillCategory = "icu" },
            new SchemaColumn("seen", ColumnKind.Date) { Mean = 19000, Deviation = 30 },
        ],
        Ignored = ["name"],
    };

    [Fact]
    public void A_person_may_write_the_answer_and_leave_the_columns_to_the_sites()
    {
        Schema schema = SchemaJson.ReadPart("""{"label":"sick","classes":["no","yes"]}""", "run.conf");
        Assert.True(schema.IsPart);
        Assert.Equal(["no", "yes"], schema.Label.Classes);
    }

    [Fact]
    public void A_schema_reads_back_as_it_was_written()
    {
        string json = SchemaJson.Write(Patients);
        Assert.Equal("""
            {"label":"sick","columns":[{"name":"age","kind":"number","mean":54.5,"deviation":9.25,"limit":5,"missing":54.5},{"name":"ward","kind":"category","values":["icu","surgery"],"missing":"icu"},{"name":"seen","kind":"date","mean":19000,"deviation":30}],"classes":["no","yes"],"yes-no":true,"ignored":["name"]}
            """, json);
        Assert.Equal(json, SchemaJson.Write(SchemaJson.Read(json, "test")));
        Assert.Equal(["age", "ward=icu", "ward=surgery", "seen"], Patients.FeatureNames);

        string other = SchemaJson.Write(Patients with { MissingWords = ["-999", ""] });
        Assert.EndsWith("""
            ,"ignored":["name"],"missing-words":["-999",""]}
            """, other);
        Assert.Equal(["-999", ""], SchemaJson.Read(other, "test").MissingWords);
    }

    [Theory]
    [InlineData("""{"label":"y","columns":[]}""", "no feature")]
    [InlineData("""{"label":"y","columns":[{"name":"x","kind":"colour"}]}""", "colour")]
    [InlineData("""{"label":"y","columns":[{"name":"x","kind":"number"},{"name":"X ","kind":"number"}]}""", "same column")]
    [InlineData("""{"label":"y","classes":["a"],"columns":[{"name":"x","kind":"number"}]}""", "one class")]
    [InlineData("""{"columns":[{"name":"x","kind":"number"}]}""", "label")]
    public void What_is_wrong_with_a_schema_is_said(string json, string said) =>
        Assert.Contains(said, Assert.Throws<MalformedInputException>(() => SchemaJson.Read(json, "run.conf")).Message, StringComparison.Ordinal);
}
