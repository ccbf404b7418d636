using System.Text.Json.Nodes;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Sources;
using FedActors.Data.Partitions;
using FedActors.Data.Sources;
using FedActors.Learning.Datasets;

namespace FedActors.Federation.Tests.DataSets;

public sealed class TestSplitTests
{
    [Theory]
    [InlineData(0.01)]
    [InlineData(0.1)]
    [InlineData(0.2)]
    [InlineData(0.3)]
    [InlineData(0.5)]
    [InlineData(0.85)]
    public void Every_prefix_keeps_its_sides_and_meets_the_share_to_within_one_row(double share)
    {
        bool[] all = TestSplit.ByPosition(500, share, seed: 3);

        Assert.All(Enumerable.Range(1, 500), count =>
        {
            Assert.Equal(all[..count], TestSplit.ByPosition(count, share, seed: 3));
            Assert.InRange(all[..count].Count(isTest => isTest), (share * count) - 1, (share * count) + 1);
        });
        Assert.NotEqual(all, TestSplit.ByPosition(500, share, seed: 4));
        Assert.DoesNotContain(true, all[..((int)Math.Ceiling(1 / share) - 1)]);
    }

    [Theory]
    [InlineData("", 40, 44)]
    [InlineData("csv.group = name", 40, null)]
    public void A_row_keeps_its_side_when_others_are_appended_or_filtered_out(string data, int before, int? after)
    {
        using Wards few = new(Wards.Rows(200)), more = new(Wards.Rows(220));
        string settings = $"label = died, test-share = 0.2, csv.numeric = [age]\n{data}\n";
        int[] first = Wards.AgesOf(few.Load(settings).Test), second = Wards.AgesOf(more.Load(settings).Test);

        Assert.Equal((before, after ?? second.Length), (first.Length, second.Length));
        Assert.Equal(first, second.Where(age => age < 300));
        Assert.Equal(second.Where(age => age > 130 && age % 3 == 1), Wards.AgesOf(more.Load(settings + "where = \"age > 130 and ward = icu\"").Test));
    }

    [Fact]
    public void A_row_keeps_its_side_when_the_label_of_another_is_filled_in()
    {
        using Wards open = new(Wards.Rows(100).Select((line, i) => i == 1 ? line.Replace(",no,", ",,", StringComparison.Ordinal) : line)), known = new(Wards.Rows(100));

        Assert.Equal(Wards.AgesOf(known.Load("label = died").Test), Wards.AgesOf(open.Load("label = died").Test));
    }

    [Fact]
    public void A_picture_keeps_its_side_wherever_others_are_added()
    {
        static int[] Tested(IEnumerable<int> pictures)
        {
            float[] pixels = [.. pictures.Select(picture => (float)picture)];
            ExampleSet all = ExampleSet.Classification(pixels, 1, [.. pixels.Select(pixel => (int)pixel % 2)], 2).WithPicture(new PictureShape(1, 1, 1));
            return Wards.AgesOf(ExampleDivision.HoldOutAndDeal(Texts.Options("data.centres = 1"), all, 0.2).Test);
        }

        int[] all = Tested(Enumerable.Range(100, 2000));

        Assert.InRange(all.Length, 340, 460);
        Assert.Equal(all.Where(picture => picture % 3 > 0), Tested(Enumerable.Range(100, 2000).Where(picture => picture % 3 > 0)));
    }

    [Fact]
    public void A_run_that_an_earlier_release_stored_keeps_its_shuffle()
    {
        using var wards = new Wards(Wards.Rows(100));
        JsonNode stored = JsonNode.Parse(EffectiveConfiguration.Json(wards.Run("csv.label = died")))!;
        stored["data"]!.AsObject().Remove("split");

        int[] tested = Wards.AgesOf(ExampleSources.Require(Texts.Options(stored.ToJsonString())).Test);

        Assert.Equal(TestDraw.Of(100, 0.1, seed: 1).Test.Select(row => 100 + row), tested);
        Assert.NotEqual(tested, Wards.AgesOf(wards.Load("csv.label = died").Test));

        // Repeat the check at a site whose seed node has the stored run.
        stored["data"]!["source"] = "declared";
        FederationOptions site = wards.Run("csv.label = died");
        using SiteRows rows = SiteRows.Open(site.Data, Texts.Options(stored.ToJsonString()).Data.RequestForSites);
        Assert.Equal(tested, Wards.AgesOf(ExampleSources.Require(site with { Data = rows.Data }).Test));
    }
}
