namespace FedActors.Promises.Tests.Running;

/// <summary>The folder for all files of the checks. They share runs, so it is deleted only after the last test.</summary>
public sealed class Scratch : IDisposable
{
    private static readonly DirectoryInfo Root = Directory.CreateTempSubdirectory("fedactors-checks-");
    private static int _count;

    public void Dispose() => Root.Delete(recursive: true);

    internal static string CreatePath(string name) => Path.Combine(Root.CreateSubdirectory($"{++_count}").FullName, name);

    /// <summary>Writes rows as a CSV file or a folder of images, and returns its path.</summary>
    internal static string Write(Problem problem, IEnumerable<Row> rows, string name = "rows")
    {
        if (problem.HasImages)
        {
            return WriteImages(rows);
        }

        string[] person = problem.HasGroups ? [nameof(Row.Pseudonym)] : [];
        string[] status = problem.Target == Target.Survival ? [nameof(Row.Died)] : [];
        string[] columns = [.. person, .. problem.Columns, problem.Label, .. status];
        static string Format(object? cell) => cell is DateOnly day ? $"{day:O}" : $"{cell}";
        IEnumerable<string> lines = rows.Select(row => string.Join(',', columns.Select(row.Read).Select(Format)));
        string path = CreatePath($"{name}.csv");
        File.WriteAllLines(path, lines.Prepend(string.Join(',', columns)));
        return path;
    }

    private static string WriteImages(IEnumerable<Row> rows)
    {
        DirectoryInfo folder = Directory.CreateDirectory(CreatePath("images"));
        foreach (Row row in rows)
        {
            string file = Path.Combine(folder.CreateSubdirectory(row.Outcome).FullName, $"{row.Pseudonym}.png");
            File.WriteAllBytes(file, Images.EncodePng(row));
        }

        return folder.FullName;
    }
}
