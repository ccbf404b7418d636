using FedActors.Core.Selection;

namespace FedActors.Core.Tests.Selection;

public sealed class UniformSamplerTests : CohortSamplerContract
{
    private protected override ICohortSampler Create() => new UniformSampler();

    [Fact]
    public void Every_client_is_drawn_about_equally_often_whatever_is_known_of_it()
    {
        var counts = new Dictionary<int, int>();
        const int Rounds = 4000;
        ParticipationBook known = Told();
        for (int round = 1; round <= Rounds; round++)
        {
            foreach (int client in Create().Sample(Available, 5, Draw(round, 1, known)))
            {
                counts[client] = counts.GetValueOrDefault(client) + 1;
            }
        }

        // Binomial with p = 1/4: six standard deviations.
        double spread = 6 * Math.Sqrt(Rounds * 0.25 * 0.75);
        Assert.All(Available, client => Assert.InRange(counts[client], (Rounds / 4) - spread, (Rounds / 4) + spread));
    }
}
