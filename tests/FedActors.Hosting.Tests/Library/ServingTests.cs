using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FedActors.Hosting.Tests.Library;

public sealed class ServingTests : LibraryTest
{
    private static readonly Job Grading = Job.Classify(nameof(Part.Grade)) with { Rounds = 2 };

    private readonly ManualTimer _clock = new();

    private string ModelFile => PathOf("model.safetensors");

    [Fact]
    public async Task A_locked_file_is_served_at_the_first_look_after_its_writer_has_closed_it()
    {
        FederatedModel old = await TrainAsync(Grading, 1, 2), next = await TrainAsync(Grading, 1, 2, 3);
        old.Save(ModelFile);
        using ServiceProvider services = Watch(out IFederatedModel<Part> served);

        using (FileStream file = File.Create(ModelFile))
        {
            next.Save(file);
            file.Flush();
            Look(times: 10);
            Assert.Equal(old.Digest, served.Current!.Digest);
        }

        Look(times: 1);
        Assert.Equal(next.Digest, served.Current.Digest);
        Assert.Single(Log.Warnings, line => line.Contains(ModelFile, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_refused_file_is_tried_again_ever_more_seldom()
    {
        (await TrainAsync(Grading, 1, 2)).Save(ModelFile);
        int tries = 0;
        using ServiceProvider services =
            Watch(out IFederatedModel<Part> served, model => ++tries < 6 ? throw new TimeoutException() : model);

        Look(times: 15);
        Assert.Null(served.Current);
        Look(times: 50);

        Assert.Equal((6, true), (tries, served.Current is not null));
        Assert.Single(Log.Warnings, line => line.Contains(ModelFile, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(ModelType.Linear)]
    [InlineData(ModelType.Trees)]
    public async Task Numbered_classes_are_ordered_by_value_and_keep_their_places_in_a_reload(ModelType kind)
    {
        FederatedModel next = await TrainAsync(Job.Classify(nameof(Part.Grade), kind) with { Rounds = 2 }, 1, 2, 3, 10);
        (await TrainAsync(Grading.With("training.automatic", false), 1, 3, 10)).Save(ModelFile);
        using ServiceProvider services = Watch(out IFederatedModel<Part> served);

        next.Save(ModelFile);
        Look(times: 1);

        Assert.Equal(["1", "2", "3", "10"], next.Classes);
        Assert.Equal(["1", "10", "3", "2"], served.Current!.Classes);
        Part[] parts = [new(1.5, 0), new(2.5, 0), new(10.5, 0)];
        foreach ((Prediction own, Prediction given) in next.PredictAll(parts).Zip(served.PredictAll(parts)))
        {
            Assert.Equal([own.Scores[0], own.Scores[3], own.Scores[2], own.Scores[1]], given.Scores);
            Assert.Equal(own.Class, given.Class);
        }
    }

    [Fact]
    public async Task A_missing_file_fails_the_start_of_a_host_unless_it_is_watched_or_a_fake_replaces_it()
    {
        static async Task StartAsync(Action<IServiceCollection> register)
        {
            using IHost host = new HostBuilder().ConfigureServices(register).Build();
            await host.StartAsync(Cancellation);
            await host.StopAsync(Cancellation);
        }

        await Assert.ThrowsAsync<InvalidModelException>(() => StartAsync(all => all.AddFederatedModel<Part>(ModelFile)));
        await Assert.ThrowsAsync<InvalidModelException>(() => StartAsync(all => all.AddFederatedModel<Part>(ModelFile, key: 1)));
        await StartAsync(all => all.AddFederatedModel<Part>(ModelFile, reload: true));
        await StartAsync(all => all.AddFederatedModel<Part>(ModelFile).AddScoped<IFederatedModel<Part>>(_ => new FakeModel()));
    }

    private void Look(int times)
    {
        for (int look = 0; look < times; look++)
        {
            _clock.Fire();
        }
    }

    private ServiceProvider Watch(out IFederatedModel<Part> served, Func<FederatedModel, FederatedModel>? prepare = null)
    {
        ServiceProvider services = new ServiceCollection().AddLogging(logs => logs.AddProvider(Log))
            .AddSingleton<TimeProvider>(_clock).AddFederatedModel<Part>(ModelFile, reload: true, prepare).BuildServiceProvider();
        served = services.GetRequiredService<IFederatedModel<Part>>();
        return services;
    }

    private async Task<FederatedModel> TrainAsync(Job job, params int[] grades)
    {
        var random = new Random(1);
        Part[] Draw() => [.. random.GetItems(grades, 100).Select(grade => new Part(grade + random.NextDouble(), grade))];
        return (await RunAsync(job, [.. Patient.Hospitals.Select(name => Site.From(name, Draw()))])).Model;
    }

    private sealed record Part(double Size, int Grade);

    private sealed class FakeModel : IFederatedModel<Part>
    {
        public FederatedModel? Current => null;

        public Prediction Predict(Part row) => new() { Class = "1", Probability = 0.9 };

        public IReadOnlyList<Prediction> PredictAll(IEnumerable<Part> rows) => [.. rows.Select(Predict)];
    }
}
