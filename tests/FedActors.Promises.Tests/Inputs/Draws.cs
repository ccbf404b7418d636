using System.Security.Cryptography;
using System.Text;

namespace FedActors.Promises.Tests.Inputs;

internal static class Draws
{
    /// <summary>The seed is hashed, because generators with consecutive seeds give correlated numbers.</summary>
    public static Random Start(int seed, string purpose) =>
        new(BitConverter.ToInt32(SHA256.HashData(Encoding.UTF8.GetBytes($"{purpose} {seed}"))));

    /// <summary>Gives so many consecutive seeds the same one, so that a check's variants get the same rows.</summary>
    public static int ShareSeed(int seed, int variants) => 1 + ((seed - 1) / variants);

    public static T Choose<T>(this Random random, params IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];

    public static double NextNormal(this Random random) =>
        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(Math.Tau * random.NextDouble());

    public static T[] Repeat<T>(int count, Func<T> draw) => [.. Enumerable.Range(0, count).Select(_ => draw())];
}
