using FedActors.Core.Rounds;
using FedActors.Core.Strategies;

namespace FedActors.Core.Tests;

public sealed class KernelReferenceTests
{
    [Fact]
    public void The_kernel_refers_to_no_other_assembly_of_ours()
    {
        Assert.NotEqual(typeof(Strategy).Assembly, typeof(RunMachine).Assembly);
        Assert.DoesNotContain(
            typeof(RunMachine).Assembly.GetReferencedAssemblies(), name => name.Name!.StartsWith("FedActors", StringComparison.Ordinal));
    }
}
