using FedActors.Configuration.Options;
using FedActors.Node.Machine;

namespace FedActors.Node.Tests;

public sealed class MachineTests
{
    [Theory]
    [InlineData(1, 9, 9)] // One thread beside nine others.
    [InlineData(2, 18, 9)] // Two threads that wait at the same time.
    [InlineData(20, 60, 0)] // Eight threads that have both cores to themselves.
    [InlineData(0.01, 0.03, 0.03)] // A trainer that sleeps, as with node.emulate, or waits for its GPU.
    public void In_ten_seconds_on_two_cores_only_the_wait_for_other_processes_counts(double ran, double waited, double lost) =>
        Assert.Equal(lost, TrainingWait.FindLostSeconds(new ThreadTimes(ran, waited, Turns: 1), seconds: 10, cores: 2), 1e-9);

    [Fact]
    public void The_wait_for_a_training_slot_is_a_wait_and_no_training()
    {
        Assert.SkipUnless(ThreadTimes.AreKept, "This system does not count how long threads wait.");
        var time = new SteppedTime();
        var wait = new TrainingWait(hasProcesses: false, time);
        var read = wait.Begin();

        wait.Queue(() =>
        {
            time.Seconds = 7;
            Assert.Equal(7, read()?.Seconds);
            return Stream.Null;
        });
        time.Seconds = 9;

        Assert.Equal(7, read()?.Seconds);
    }

    [Fact]
    public void The_device_is_the_drivers_GPU_unless_the_node_is_set_to_its_processor()
    {
        DirectoryInfo gpus = Directory.CreateTempSubdirectory("fedactors-");
        Assert.Equal("cuda", DeviceName.Find(TrainingDevice.Cuda, gpus.FullName));
        File.WriteAllText(
            Path.Combine(gpus.CreateSubdirectory("first").FullName, "information"), "Model: \t\t NVIDIA L4\nIRQ:   11\n");

        Assert.Equal("NVIDIA L4", DeviceName.Find(TrainingDevice.Auto, gpus.FullName));
        Assert.Equal("cpu", DeviceName.Find(TrainingDevice.Cpu, gpus.FullName));
        gpus.Delete(recursive: true);
    }

    private sealed class SteppedTime : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
