using FedActors.Analyses.Primitive;
using FedActors.Computations.Agreement;
using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Learning.Tables;

namespace FedActors.Federation.Tests.Agreement;

public sealed class StudyGrowthTests
{
    private static readonly StudyOptions Run =
        (StudyOptions)TabularSettings.Reader.ReadText("model.kind = trees, data { source = declared, label = defect }", "run.conf");

    private static readonly Study Begun =
        new([new("defect", ["crack", "dent"]), new("line", ["left", "right"]), new("width") { Unit = "mm" }], ["a", "b", "c"])
        {
            Label = "defect", IsMasked = true, CellMin = 5,
        };

    [Fact]
    public void Newcomers_append_each_word_once_and_raise_the_threshold()
    {
        StudyAddition first = Review(Describe("burr Dent", "annex left") with { CellMin = 9 });
        StudyAddition second = Review(Describe("Burr crack warp", "right"));

        Study grown = second.Widen(first.Widen(Begun));

        Assert.Equal(["crack", "dent", "burr", "warp"], grown.Column("defect").Levels);
        Assert.Equal(["left", "right", "annex"], grown.Column("line").Levels);
        Assert.Equal(9, grown.CellMin);
    }

    [Fact]
    public void Without_the_permission_a_category_counts_as_missing_and_a_class_keeps_its_site_out()
    {
        StudyAddition joined = Review(Describe("dent", "annex") with { WithholdsNewWords = true });
        string refusal =
            Assert.Throws<AgreementException>(() => Review(Describe("burr", "left") with { WithholdsNewWords = true })).Message;

        Assert.Empty(joined.Levels);
        Assert.All([refusal, Assert.Single(joined.Findings).Describe()], text =>
        {
            Assert.Contains("new-categories", text);
            Assert.DoesNotMatch("annex|burr", text);
        });
    }

    [Theory]
    [InlineData("dent burr", "new-categories")]
    [InlineData("dent crak", "data.csv.spellings")]
    public void A_site_without_the_permission_sends_only_known_words_and_gets_the_right_advice(string classes, string advice)
    {
        SiteTable own = Describe(classes, "annex left") with { WithholdsNewWords = true };
        own = own with { Columns = [.. own.Columns, new("unused", ColumnKind.Category) { Words = ["night"] }] };

        SiteTable sent = StudyWords.Withhold(own, StudyWords.ListLevels(Begun));

        Assert.Equal(["dent", "left"], sent.Columns.SelectMany(column => column.Words ?? []));
        Assert.Contains(advice, Assert.Throws<AgreementException>(() => Review(sent)).Message);
    }

    [Fact]
    public void A_table_that_does_not_fit_is_told_why()
    {
        SiteTable fit = Describe("crack dent", "left");
        SiteTable Replace(params SiteColumn[] width) => fit with { Columns = [.. fit.Columns.SkipLast(1), .. width] };
        (SiteTable Table, string Reason)[] misfits =
        [
            (Replace(), "no column \"width\""),
            (Replace(new SiteColumn("width", ColumnKind.Date)), "numbers in mm"),
            (Replace(new SiteColumn("width", ColumnKind.Number) { Unit = "cm" }), "numbers in mm"),
            (Replace(new SiteColumn("width", ColumnKind.Category) { Words = ["wide"] }), "numbers in mm"),
            (fit with { Classes = null }, "as a class"),
            (Describe("crak dent", "left"), "data.csv.spellings"),
            (Describe("Riss Beule", "left"), "data.csv.spellings"),
        ];

        Assert.All(misfits,
            each => Assert.Contains(each.Reason, Assert.Throws<AgreementException>(() => Review(each.Table)).Message));
    }

    private static StudyAddition Review(SiteTable table) => new StudyGrowth(Run, Begun).Review("d", table);

    private static SiteTable Describe(string classes, string lines) => new("defect",
    [
        new("defect", ColumnKind.Category) { Words = classes.Split(' ') },
        new("line", ColumnKind.Category) { Words = lines.Split(' ') },
        new("width", ColumnKind.Number),
    ])
    {
        Classes = [],
    };
}
