using Contracts;
using FedActors.Core.Edges;
using FedActors.Federation.Tasks;

namespace FedActors.Federation.Tests.Hosts;

public sealed class SystemRandomnessTests : SecretRandomnessContract
{
    private protected override ISecretRandomness Randomness { get; } = new SystemRandomness();
}
