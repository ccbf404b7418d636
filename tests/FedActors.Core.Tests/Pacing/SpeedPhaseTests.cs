using FedActors.Core.Pacing;

namespace FedActors.Core.Tests.Pacing;

public sealed class SpeedPhaseTests
{
    public static TheoryData<int> Seeds { get; } = new(Enumerable.Range(1, 20));

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Only_a_lasting_change_of_speed_begins_a_phase(int seed)
    {
        var random = new Random(seed);
        int change = random.Next(10, 50), outlier = random.Next(55, 90);
        double factor = 4 + random.Next(20);
        IReadOnlyList<SpeedPhase> phases = [];
        for (int task = 0; task < 100; task++)
        {
            double work = 0.2 + (0.8 * random.NextDouble()), noise = 0.8 + (0.4 * random.NextDouble());
            double seconds = work * noise * (task >= change ? factor : 1) * (task == outlier ? 4 : 1);
            phases = SpeedPhase.Add(phases, new SpeedPhase(task, Tasks: 1, seconds, work));
        }

        Assert.Equal(
            [(0, change), (change, 100 - change)], SpeedPhase.Settle(phases).Select(each => ((int)each.From, each.Tasks)));
    }
}
