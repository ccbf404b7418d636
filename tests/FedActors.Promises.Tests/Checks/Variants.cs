namespace FedActors.Promises.Tests.Checks;

/// <summary>
/// The cases of a check, which the seeds from 1 on take in turn. A check gets its case from here and never picks one by its
/// seed, so that <see cref="Cell.UsualSeeds"/> can reach them all.
/// </summary>
internal sealed class Variants(Func<Kind, object[]> list, Action<Kind, int, object> run)
{
    /// <param name="run">Takes a kind, a random seed and that seed's variant.</param>
    public static Variants Create<T>(Func<Kind, T[]> list, Action<Kind, int, T> run)
        where T : notnull =>
        new(kind => [.. list(kind).Cast<object>()], (kind, seed, variant) => run(kind, seed, (T)variant));

    public object[] List(Kind kind) => list(kind);

    public object Choose(Kind kind, int seed) => list(kind)[(seed - 1) % list(kind).Length];

    /// <exception cref="BrokenPromiseException">The promise is broken.</exception>
    public void Run(Kind kind, int seed) => run(kind, seed, Choose(kind, seed));
}
