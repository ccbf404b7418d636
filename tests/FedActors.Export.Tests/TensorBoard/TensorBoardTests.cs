using Contracts;
using FedActors.Export.Receivers;
using FedActors.Export.TensorBoard;
using FedActors.Federation.Configuration;

namespace FedActors.Export.Tests.TensorBoard;

/// <summary>Tests that <c>tensorboard --logdir</c> finds a complete curve for each run and site, even across restarts.</summary>
public sealed class TensorBoardTests
{
    [Fact]
    public void Records_are_those_that_TensorBoard_reads()
    {
        Assert.Equal("1800000000000000a37f4b2209000000000000f03f1a0d627261696e2e4576656e743a3286bf577a", Convert.ToHexStringLower(EventRecord.Version(1)));
        Assert.Equal("1a00000000000000129bd82d09000000000000004010012a0d0a0b0a046c6f7373150000003fe20576ce", Convert.ToHexStringLower(EventRecord.Scalar(2, 1, "loss", 0.5f)));
    }

    [Fact]
    public void A_run_that_goes_on_in_another_process_has_each_round_once()
    {
        using var directory = new TemporaryDirectory();
        var run = new ToldRun();
        Export(directory.Path, run, rounds: 3);

        // Commit a round without exporting it.
        run.Commit();
        Export(directory.Path, run, rounds: 2);
        Assert.Equal([1, 2, 3, 4, 5, 6], RoundsOf(directory["trial"], "accuracy"));
        Assert.Equal([1, 2, 3, 5, 6], RoundsOf(directory["trial/site-4"], "seconds"));
        Assert.Equal(["trial"], Directory.GetDirectories(directory.Path).Select(Path.GetFileName));
    }

    [Fact]
    public void Another_run_of_the_same_name_has_a_folder_of_its_own()
    {
        using var directory = new TemporaryDirectory();
        Export(directory.Path, new ToldRun(), rounds: 3);
        Export(directory.Path, new ToldRun("another"), rounds: 2);
        Assert.Equal([1, 2, 3], RoundsOf(directory["trial"], "loss"));
        Assert.Equal([1, 2], RoundsOf(directory["trial-2"], "loss"));
    }

    [Fact]
    public void A_record_that_a_dying_process_has_left_half_written_hides_nothing()
    {
        using var directory = new TemporaryDirectory();
        var run = new ToldRun();
        Export(directory.Path, run, rounds: 2);
        string file = EventFolder.FilesIn(directory["trial"]).Single();
        File.WriteAllBytes(file, File.ReadAllBytes(file)[..^5]);
        Export(directory.Path, run, rounds: 1);
        Assert.Equal([1, 2, 3], RoundsOf(directory["trial"], "accuracy"));
        Assert.Equal([1, 2, 3], RoundsOf(directory["trial"], "vanished"));
    }

    [Fact]
    public void A_place_that_takes_no_files_is_an_alarm_until_it_does()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["taken"], "");
        var said = new List<string>();
        var run = new ToldRun();
        using (RunExports exports = RunExports.Of(new ExportOptions { TensorBoard = directory["taken"] }, _ => null, said.Add))
        {
            exports.Begin(run.Exported());
            run.Tell(exports, 2);
            Assert.True(SpinWait.SpinUntil(() => exports.Alarms.Any(), TimeSpan.FromSeconds(20)));
            Assert.Contains(directory["taken"], exports.Alarms.Single(), StringComparison.Ordinal);
            File.Delete(directory["taken"]);
            run.Tell(exports, 1);
            Assert.True(SpinWait.SpinUntil(() => !exports.Alarms.Any(), TimeSpan.FromSeconds(20)));
        }

        Assert.Single(said);
        Assert.Equal([1, 2, 3], RoundsOf(directory["taken/trial"], "accuracy"));
    }

    private static void Export(string directory, ToldRun run, int rounds)
    {
        using RunExports exports = RunExports.Of(new ExportOptions { TensorBoard = directory }, _ => null, trouble => Assert.Fail(trouble));
        exports.Begin(run.Exported());
        run.Tell(exports, rounds);
        exports.End(ExportOutcome.Done, "model");
    }

    private static IEnumerable<int> RoundsOf(string folder, string name) =>
        EventFolder.FilesIn(folder).SelectMany(file => EventRecord.Read(File.ReadAllBytes(file))).Where(scalar => scalar.Tag == name).Select(scalar => scalar.Step);
}
