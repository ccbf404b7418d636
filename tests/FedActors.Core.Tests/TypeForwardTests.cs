using System.Text.Json;
using FedActors.Core.Rounds;
using FedActors.Core.Strategies;

namespace FedActors.Core.Tests;

/// <summary>
/// Programs compiled against an earlier release look for its types in FedActors.Core, so moved types must be forwarded.
/// </summary>
public sealed class TypeForwardTests
{
    [Fact]
    public void Every_type_that_a_release_had_in_public_is_found_through_Core()
    {
        string list = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Golden", "public-types.json"));
        string[] released = JsonSerializer.Deserialize<string[]>(list)!;

        Assert.Contains(typeof(RunMachine).FullName, released);
        Assert.DoesNotContain(released, name => Type.GetType($"{name}, FedActors.Core") is not { IsPublic: true });
    }

    [Fact]
    public void The_kernel_refers_to_no_other_assembly_of_ours()
    {
        Assert.NotEqual(typeof(Strategy).Assembly, typeof(RunMachine).Assembly);
        Assert.DoesNotContain(
            typeof(RunMachine).Assembly.GetReferencedAssemblies(), name => name.Name!.StartsWith("FedActors", StringComparison.Ordinal));
    }
}
