using FedActors.Data.Published;

namespace FedActors.Bench.Harness;

/// <summary>Finds a data set by one of its files, because FEDACTORS_DATA may name a folder that holds only other sets.</summary>
internal static class BenchData
{
    public static string? FindMnist() => Find("mnist", "t10k-images*");

    public static string? FindFashionMnist() => Find("fashion-mnist", "train-images*");

    public static string? Find(string name, string filePattern) =>
        DatasetLocation.Find(name) is { } folder && Directory.EnumerateFiles(folder, filePattern).Any() ? folder : null;
}
