namespace FedActors.Promises.Tests;

/// <summary>The clone that these tests were built from.</summary>
internal static class Repository
{
    public static string Locate(string file) => Path.GetFullPath($"../../../../{file}", AppContext.BaseDirectory);
}
