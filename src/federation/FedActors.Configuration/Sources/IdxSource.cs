namespace FedActors.Configuration.Sources;

/// <summary>Reads images in the format of MNIST, or draws similar ones if the run allows that.</summary>
internal sealed class IdxSource : IExampleSource
{
    private const string FashionMnist = IdxOptions.FashionMnist;

    // The default numbers of synthetic training and test images to generate when the data set is missing.
    private const int DrawnTrain = 6000, DrawnTest = 1000;

    public IReadOnlyList<DataSource> Kinds { get; } = [DataSource.Idx];

    public SiteExamples Load(FederationOptions run, string? dataDirectory)
    {
        IdxOptions idx = run.Data.Idx;
        string? directory = idx.Find(dataDirectory);
        if (directory is null)
        {
            return idx.DrawnIfAbsent ? Draw(run, idx) : throw new MalformedInputException(
                FashionMnist,
                $"the data set was not found in ${DatasetLocation.Variable}, or in data/{FashionMnist} under the current "
                + $"directory or its parents. Fetch it with \"fedactors data {FashionMnist} --to data/{FashionMnist}\", or set "
                + "data.idx.directory.");
        }

        ImageSet images = ImageSet.Load(directory);
        ExampleSet train = TakeFirst(KeepClasses(images.Train, idx), idx.TrainMax);
        ExampleSet test = TakeFirst(KeepClasses(images.Test, idx), idx.TestMax);
        return ExampleDivision.Deal(run, train, test) with
        {
            ClassNames = Path.GetFileName(directory) == FashionMnist ? NameGarments(idx) : null,
        };
    }

    private static SiteExamples Draw(FederationOptions run, IdxOptions idx) => ExampleDivision.Deal(
        run, KeepClasses(SyntheticImages.Draw(idx.TrainMax == 0 ? DrawnTrain : idx.TrainMax, run.Seed), idx),
        KeepClasses(SyntheticImages.Draw(idx.TestMax == 0 ? DrawnTest : idx.TestMax, ~run.Seed), idx));

    private static IReadOnlyList<string> NameGarments(IdxOptions idx) =>
        idx.Classes.Count == 0 ? ImageSet.FashionNames : [.. idx.Classes.Select(label => ImageSet.FashionNames[label])];

    private static ExampleSet KeepClasses(ExampleSet all, IdxOptions idx) =>
        idx.Classes.Count == 0 ? all : all.OfClasses([.. idx.Classes]);

    private static ExampleSet TakeFirst(ExampleSet all, int countMax) =>
        countMax == 0 || countMax >= all.Count ? all : all.Subset([.. Enumerable.Range(0, countMax)]);
}
