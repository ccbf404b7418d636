using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Core.Rounds;
using FedActors.Hocon;
using FedActors.Seed.Registration;
using FedActors.Seed.Regions;
using FedActors.Seed.Tabular.Parents;
using FedActors.Sites.Terms;

namespace FedActors.Seed.Tests.Regions;

public sealed class RegionCentresTests
{
    [Theory]
    [InlineData("", 100, 2)]
    [InlineData("run.cohort = 5", 5, 2)]
    [InlineData("run.cohort = 5, seed-node.ask-all-centres = true", 100, 2)]
    [InlineData("run.cohort = 1", 1, 1)]
    [InlineData("run.uploads-min = 1", 100, 1)]
    [InlineData("run.uploads-min = 7", 100, 7)]
    public void All_centres_are_asked_and_one_is_not_enough_unless_the_file_says_otherwise(string file, int asked, int needed)
    {
        SeedOptions options = Read(file);
        RunOptions run = RegionCentres.Asking(options, options.Federation.Run);
        Assert.Equal((asked, needed), (Math.Min(100, run.SlotsMax), run.UploadsMin));
        run.Validated();
    }

    [Theory]
    [InlineData("secagg-plus", 8192)]
    [InlineData("secagg", 256)]
    [InlineData("paillier", 128)]
    [InlineData("secagg-plus, run.cohort = 9", 9)]
    public void A_masked_region_asks_as_many_as_can_mask_together(string encryption, int asked)
    {
        SeedOptions options = Read($"aggregation.encryption = {encryption}, training.clip-norm = 1, run.uploads-min = 5");
        RunOptions run = RegionCentres.Asking(options, options.Federation.Run);
        Assert.Equal(asked, run.SlotsMax);
        MaskedCohort.Require(run.Validated());
    }

    [Theory]
    [InlineData("run.cohort = 3", 4, true)]
    [InlineData("run.cohort = 3", 3, false)]
    [InlineData("run.cohort = 3, seed-node.ask-all-centres = true", 4, false)]
    [InlineData("", 100, false)]
    public void A_region_warns_only_where_its_cohort_leaves_centres_out(string file, int centres, bool warns) =>
        Assert.Equal(warns, RegionCentres.LeftOut(Read(file), centres) is not null);

    [Fact]
    public void Centres_with_tables_wait_for_a_schema_from_above()
    {
        var brief = new RunBrief("trial", RunStage.Train);
        RunBrief told = ParentBriefs.ForCentres(brief, Read("data.source = declared").Federation);
        Assert.Equal((RunStage.Wait, true), (told.Stage, told.IsRefused));
        Assert.Contains("set data.schema in the run file", told.Detail, StringComparison.Ordinal);
        Assert.Same(brief, ParentBriefs.ForCentres(brief, Read("data.source = blobs").Federation));
    }

    [Theory]
    [InlineData("null")]
    [InlineData("\"https://a:1\"", "https://a:1")]
    [InlineData("[\"https://a:1\", \"https://b:2\"]", "https://a:1", "https://b:2")]
    public void Seeds_above_are_one_or_several(string written, params string[] seeds) =>
        Assert.Equal(seeds, Read($"seed-node.upstream = {written}").Upstream);

    private static SeedOptions Read(string file) => TabularSettings.Reader.ReadSeed(new ConfigSection(HoconDocument.ParseText(file, "seed.conf")));
}
