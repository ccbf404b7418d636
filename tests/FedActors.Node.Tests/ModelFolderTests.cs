namespace FedActors.Node.Tests;

public sealed class ModelFolderTests : IDisposable
{
    private readonly DirectoryInfo _state = Directory.CreateTempSubdirectory("fedactors-models-");

    public void Dispose() => _state.Delete(recursive: true);

    [Fact]
    public void Every_model_gets_its_own_folder_whatever_its_run_is_called()
    {
        string[] runs = ["a", "a", "a.2", "A", "..", "../a", "/a", "con", "a.", new('x', 300)];
        var folders = new ModelFolders(_state.FullName);
        foreach ((int day, string run) in runs.Index())
        {
            var record = new ModelRecord(run, ModelStage.Awaited, DateTimeOffset.UnixEpoch.AddDays(day));
            ModelFolder joined = folders.Choose(record).Save(record);

            Assert.Equal(joined.Root, folders.Choose(record).Root);
            joined.Save(record with { Stage = ModelStage.Complete });
        }

        Assert.Equal(runs, folders.List().Select(folder => folder.Record.Run));
        Assert.Equal("a.2", Path.GetFileName(Assert.Single(folders.FindLatest("a")).Root));
    }

    [Fact]
    public void A_folder_with_a_damaged_record_is_named_and_never_overwritten()
    {
        string root = _state.CreateSubdirectory(Path.Combine("models", "a")).FullName;
        File.WriteAllText(Path.Combine(root, "record.json"), "");
        var folders = new ModelFolders(_state.FullName);

        Assert.Contains("damaged", ModelFolderText.DescribeLack(Assert.Single(folders.List())), StringComparison.Ordinal);
        Assert.NotEqual(root, folders.Choose(new("a", ModelStage.Awaited, default)).Root);
    }

    [Theory]
    [InlineData(1_000_000)]
    [InlineData(1L << 30)]
    public void A_filling_volume_is_announced_before_a_model_is_refused_and_keeps_room_for_the_ledgers(long total)
    {
        const int ModelBytes = 50_000;
        var record = new ModelRecord("a", ModelStage.Complete, default);
        ModelFolder folder = new ModelFolders(_state.FullName).Choose(record).Save(record);
        File.WriteAllBytes(folder.ModelFile, new byte[ModelBytes]);
        long free = total;
        var space = new ModelSpace(Path.GetDirectoryName(folder.Root)!, () => new(free, total));
        Assert.Null(space.FindShortage(folder));

        for (free = total / 3; space.FindShortage(folder) is null; free -= total / 1000)
        {
            space.RequireRoom(ModelBytes);
        }

        space.RequireRoom(3 * ModelBytes);
        free = (total / 10) + ModelBytes - 1;
        IOException refusal = Assert.Throws<IOException>(() => space.RequireRoom(ModelBytes));
        Assert.Matches(@"take 50\.\d kB. You can delete", refusal.Message);
        Assert.True(File.Exists(folder.ModelFile));
    }

    [Fact]
    public void No_real_volume_has_room_for_an_exabyte() =>
        Assert.Throws<IOException>(() => new ModelSpace(_state.FullName).RequireRoom(1L << 60));
}
