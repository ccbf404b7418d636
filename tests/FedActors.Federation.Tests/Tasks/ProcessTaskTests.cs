using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Vectors;
using FedActors.Federation.Tasks;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Tests scripts that need only Python. <c>BAD</c> marks the place where a test inserts its fault, in round 1.</summary>
public sealed class ProcessTaskTests : IDisposable
{
    private const string Line = "data { source = linear, centres = 2, linear { features = 3, noise = 0.1, examples = 40, test-examples = 20 } }, run { cohort = 2, rounds = 4 }, training.batch-size = full";

    private const string Script = """
        import array, os, signal, time
        import fedactors

        model = {"layers.0.weight": array.array("f", [0.0] * fedactors.features), "layers.0.bias": array.array("f", [0.0])}
        weight, bias = model.values()

        def predict(rows):
            return [[sum(w * float(v) for w, v in zip(weight, row)) + bias[0]] for row in rows]

        for task in fedactors.tasks(model, predict=predict):
            for x, y in task.batches():
                errors = [made[0] - float(true[0]) for made, true in zip(predict(x), y)]
                loss = sum(e * e for e in errors) / len(errors)
                if task.round == 1:
                    BAD
                for i in range(len(weight)):
                    weight[i] -= task.learning_rate * 2 * sum(e * float(row[i]) for e, row in zip(errors, x)) / len(errors)
                bias[0] -= task.learning_rate * 2 * sum(errors) / len(errors)
                task.note(loss)
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-script-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void A_script_and_FedActors_itself_end_with_the_same_line()
    {
        using TrainerProcesses? processes = Task(Script.Replace("BAD", "pass"), out FederationOptions options, out FederatedTask task);

        Outcome scripted = Outcome.Of(options, task: task), own = Outcome.Of(Texts.Options($"{Line}, model.kind = linear"));

        ModelVector expected = own.Models.Find(own.End.Model)!, found = scripted.Models.Find(scripted.End.Model)!;
        Assert.All(expected.Shape.Tensors, tensor => Assert.All(expected[tensor].ToArray().Zip(found[found.Shape.Find(tensor.Name)!].ToArray()),
            pair => Assert.Equal(pair.First, pair.Second, tolerance: 1e-4)));
        Assert.Equal(own.Log.Rows[^1].EvaluatedLoss!.Value, scripted.Log.Rows[^1].EvaluatedLoss!.Value, tolerance: 1e-4);
    }

    /// <summary>
    /// The node logs the full reason. Seed nodes receive it without the script's output, which may contain a data row.
    /// </summary>
    [Theory]
    [InlineData("loss = float('nan')", "", "the loss is nan in step 1")]
    [InlineData("raise ValueError('Smith, John')", "", "ended with exit code 1", "; its last output was: ValueError: Smith, John")]
    [InlineData("os.kill(os.getpid(), signal.SIGSEGV)", "", "was terminated by signal 11")]
    [InlineData("os._exit(0)", "", "exited before its task was finished")]
    [InlineData("time.sleep(1000)", "trainer.silence-max = 3 s", "it sent nothing for 3 s")]
    [InlineData("eaten = b'x' * (1 << 29); time.sleep(1000)", "trainer.memory-max = 256M", "the limit is 256 MB")]
    [InlineData("bias[0] = float('inf')", "", "layers.0.bias contains non-finite values")]
    public void A_fault_costs_its_task_and_the_next_one_is_trained(string fault, string settings, string reason, string own = "")
    {
        using TrainerProcesses? processes = Task(Script.Replace("BAD", fault), out _, out FederatedTask task, settings);
        var log = new List<string>();
        processes!.Troubled = log.Add;

        TrainingOutcome first = Train(task, round: 1), second = Train(task, round: 2);

        string told = Assert.IsType<TrainingOutcome.Failed>(first).Reason;
        Assert.Contains(reason, told);
        Assert.DoesNotContain("Smith", told);
        Assert.Contains($"{reason}{own}", log.SingleOrDefault(told));
        Assert.IsType<TrainingOutcome.Trained>(second);
    }

    [Fact]
    public void A_process_that_comes_back_with_another_model_costs_its_task_until_it_has_the_first_one_again()
    {
        string changed = Path.Combine(_directory, "changed");
        using TrainerProcesses? processes = Task($$"""
            import array, fedactors, os
            model = {"w": array.array("f", [0.0] * (2 if os.path.exists("{{changed}}") else 1))}
            for task in fedactors.tasks(model, predict=lambda x: [[0.5]] * len(x)):
                if task.round == 1:
                    open("{{changed}}", "w").close()
                    os._exit(1)
                task.note(0.5)
            """, out _, out FederatedTask task, "data.centres = 1, run.cohort = 1");

        Assert.IsType<TrainingOutcome.Failed>(Train(task, round: 1));
        Assert.Contains("has the parameters w[2], but the run started with w[1]", Assert.IsType<TrainingOutcome.Failed>(Train(task, round: 2)).Reason);
        File.Delete(changed);
        Assert.IsType<TrainingOutcome.Trained>(Train(task, round: 3));
    }

    [Fact]
    public void An_old_copy_of_the_library_beside_the_script_is_passed_over()
    {
        File.WriteAllText(Path.Combine(_directory, "fedactors.py"), "raise ImportError('of an earlier release')");
        using TrainerProcesses? processes = Task(Script.Replace("BAD", "pass"), out _, out FederatedTask task);

        Assert.IsType<TrainingOutcome.Trained>(Train(task, round: 1));
    }

    [Fact]
    public void Cancelled_training_ends_although_the_script_does_not_listen()
    {
        using TrainerProcesses? processes = Task(Script.Replace("BAD", "time.sleep(1000)"), out _, out FederatedTask task);
        using var cancellation = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));

        Assert.Throws<OperationCanceledException>(() => Train(task, round: 1, cancellation.Token));
        Assert.IsType<TrainingOutcome.Trained>(Train(task, round: 2));
    }

    /// <summary>
    /// The script encodes in its loss what a data loader loop sees: 40 examples, 6 batches announced and 6 delivered.
    /// </summary>
    [Fact]
    public void Batches_stand_in_the_place_of_a_data_loader()
    {
        const string Asking = """
            import array, fedactors
            for task in fedactors.tasks({"w": array.array("f", [0.0])}, predict=lambda x: [[0.5]] * len(x)):
                loader = task.batches()
                task.note(len(loader.dataset) + len(loader) / 10 + sum(1 for x, y in loader) / 100)
            """;
        using TrainerProcesses? processes = Task(Asking, out _, out FederatedTask task);

        Assert.Equal(40.66, Assert.IsType<TrainingOutcome.Trained>(Train(task, round: 1, local: new LocalTraining { BatchSize = 16, Epochs = 2 })).TrainLoss!.Value, tolerance: 1e-9);
    }

    [Fact]
    public void A_script_with_data_of_its_own_is_measured_on_what_it_keeps_for_testing()
    {
        const string Own = """
            import array, fedactors
            centres = [([[0.0], [1.0]], [0, 1]), ([[0.0], [1.0], [1.0]], [0, 1, 1])]
            model = {"threshold": array.array("f", [2.0])}
            def predict(x):
                return [[0.0, 1.0] if row[0] > model["threshold"][0] else [1.0, 0.0] for row in x]
            for task in fedactors.tasks(model, data=lambda centre: centres[centre], test=lambda centre: centres[centre], predict=predict):
                for x, y in task.batches():
                    model["threshold"][0] = 0.5
            """;
        using TrainerProcesses? processes = Task(Own, out FederationOptions options, out FederatedTask task, "data.source = none");

        Assert.Equal((2, 3), (task.ExamplesOf(new ClientId(0)), task.ExamplesOf(new ClientId(1))));
        Assert.Equal((5, 0.4), (task.Evaluator!.Evaluate(task.InitialModel.Memory).Examples, task.Evaluator.Evaluate(task.InitialModel.Memory).Accuracy));
        Assert.Equal(1, Outcome.Of(options, task: task).Log.Rows[^1].Accuracy);
        Assert.Equal(3, task.EvaluatorOf(new ClientId(1))!.Score(task.InitialModel.Memory)!.Examples);
    }

    /// <summary>
    /// The script reports the number of cached rows as its loss. It starts a thread, so it cannot be forked per task. A limit
    /// of 128 MB leaves 32 MB for examples, and each site's examples take 4 MB.
    /// </summary>
    [Fact]
    public void A_process_forgets_the_examples_of_centres_that_it_has_not_trained_for_lately()
    {
        const string Counting = """
            import array, fedactors, threading
            threading.Thread(target=threading.Event().wait, daemon=True).start()
            model = {"w": array.array("f", [0.0])}
            tasks = fedactors.tasks(model, predict=lambda x: [[0.5, 0.5]] * len(x))
            for task in tasks:
                task.note(sum(len(y) for _, y in tasks.gi_frame.f_locals["sets"].values()))
            """;
        using TrainerProcesses? processes = Task(
            Counting, out _, out FederatedTask task, "threads = 1, trainer.memory-max = 128M, data { source = blobs, centres = 20, blobs { features = 10000, classes = 2, examples = 100, test-examples = 1 } }");

        double?[] held = [.. Enumerable.Range(0, 20).Append(19).Select(centre => Assert.IsType<TrainingOutcome.Trained>(Train(task, round: 1, centre: centre)).TrainLoss)];

        Assert.Equal([.. Enumerable.Range(1, 21).Select(centre => (double?)(100 * Math.Min(centre, 8)))], held);
    }

    [Theory]
    [InlineData("import fedactors\nfor task in fedactors.tasks({}): pass", "the model has no parameters to train")]
    [InlineData("import fedactors\nfor task in fedactors.tasks(7): pass", "cannot train a int")]
    [InlineData("import no_such_module", "No module named 'no_such_module'")]
    [InlineData("print('hello')", "exited before its task was finished")]
    public void A_script_that_trains_nothing_is_refused_at_the_start(string script, string reason)
    {
        var error = Assert.Throws<MalformedInputException>(() => Task(script, out _, out _));

        Assert.Contains(reason, error.Message);
    }

    [Fact]
    public void A_seed_takes_the_model_from_a_file_and_runs_no_script()
    {
        var error = Assert.Throws<MalformedInputException>(() => SeedTask.Create(Texts.Options("model.kind = python, data.source = none")));

        Assert.Contains("fedactors model first", error.Message);
    }

    [Theory]
    [InlineData("if len(x) > 6: raise MemoryError()", "")]
    [InlineData("if len(x) > 6: eaten = b'x' * (1 << 29); time.sleep(1000)", "trainer.memory-max = 256M")]
    public void After_a_lack_of_memory_a_site_trains_on_smaller_batches_and_keeps_its_steps_and_weight(string need, string limit)
    {
        using TrainerProcesses? processes = Task(Script.Replace("BAD", need), out _, out FederatedTask task, limit);
        var log = new List<string>();
        processes!.Troubled = log.Add;
        var local = new LocalTraining { BatchSize = 20 };

        var first = Assert.IsType<TrainingOutcome.Trained>(Train(task, round: 1, local: local));

        Assert.Equal((40, 2), (first.Examples, first.Steps));
        Assert.Contains("trainer.batch-max = 5", Assert.Single(log));
        Assert.Equal((5, null), (processes.Limits.Find(0), processes.Limits.Find(1)));
    }

    [Fact]
    public void A_stated_largest_batch_holds_from_the_first_step()
    {
        string script = Script.Replace("BAD", "assert len(x) == task.batch_size == 4");
        using TrainerProcesses? processes = Task(script, out _, out FederatedTask task, "trainer.batch-max = 4");

        Assert.IsType<TrainingOutcome.Trained>(Train(task, round: 1));
    }

    [Fact]
    public void A_lack_of_memory_that_no_batch_can_mend_is_named_and_leaves_no_limit()
    {
        using TrainerProcesses? processes = Task(Script.Replace("BAD", "raise MemoryError()"), out _, out FederatedTask task);

        Assert.Equal(NodeFailure.TrainingMemory, Assert.IsType<TrainingOutcome.Failed>(Train(task, round: 1)).Failure);
        Assert.Null(processes!.Limits.Find(0));
    }

    [Fact]
    public void A_cancelled_task_keeps_what_it_has_learnt_about_the_memory()
    {
        const string Need = "if len(x) > 6: raise MemoryError()\n            os.write(2, b'small enough\\n'); time.sleep(1000)";
        using TrainerProcesses? processes = Task(Script.Replace("BAD", Need), out _, out FederatedTask task);
        using var roundClosed = new CancellationTokenSource();
        processes!.Output.Heard = line => _ = line.EndsWith("small enough", StringComparison.Ordinal)
            ? roundClosed.CancelAsync() : null;

        Assert.ThrowsAny<OperationCanceledException>(() => Train(task, 1, roundClosed.Token, local: new() { BatchSize = 20 }));

        Assert.Equal(5, processes.Limits.Find(0));
    }

    [Fact]
    public void A_site_without_the_memory_for_a_forward_pass_fails()
    {
        string script = Script.Replace("BAD", "pass").Replace("return [[", "raise MemoryError()\n    return [[");
        using TrainerProcesses? processes = Task(script, out _, out FederatedTask task, "training.batch-size = 2");

        TrainingOutcome outcome = Train(task, round: 1, local: new LocalTraining { BatchSize = 2 });

        Assert.Equal(NodeFailure.Memory, Assert.IsType<TrainingOutcome.Failed>(outcome).Failure);
    }

    [Fact]
    public void A_largest_batch_is_refused_by_name_if_the_script_takes_no_batches_of_the_task()
    {
        string script = Script.Replace("BAD", "pass").Replace("task.batches()", "[([[1, 2, 3]], [[1]])]");
        using TrainerProcesses? processes = Task(script, out _, out FederatedTask task, "trainer.batch-max = 4");

        var failed = Assert.IsType<TrainingOutcome.Failed>(Train(task, round: 1));

        Assert.Contains("trainer.batch-max = 4 has no effect", failed.Reason);
    }

    [Theory]
    [InlineData("flower")]
    [InlineData("nvflare")]
    public void A_largest_batch_is_refused_by_name_for_a_client_of_another_framework(string kind)
    {
        FederationOptions options = Texts.Options($"model.kind = {kind}, data.source = none, trainer.batch-max = 4");

        var error = Assert.Throws<MalformedInputException>(() => FederatedTask.Create(options));

        Assert.StartsWith("trainer.batch-max: it has no effect", error.Message);
    }

    [Theory]
    [InlineData("", true, 1)]
    [InlineData("", false, null)]
    [InlineData("model[2].weight = model[1].weight", true, null)]
    public void A_script_trains_the_last_layer_if_the_task_allows_it_and_nothing_is_tied(string tie, bool allows, int? layers)
    {
        string script = $"""
            import fedactors, torch
            model = torch.nn.Sequential(*(torch.nn.Linear(*sizes) for sizes in [(3, 2), (2, 2), (2, 2), (2, 1)]))
            {tie}
            optimizer = torch.optim.AdamW(model.parameters(), lr=0.1, weight_decay=0.5)
            for task in fedactors.tasks(model):
                if model[2].bias.requires_grad:
                    raise MemoryError()
                for x, y in task.batches():
                    optimizer.zero_grad()
                    task.backward(torch.nn.functional.mse_loss(model(x), y))
                    optimizer.step()
            """;
        using TrainerProcesses? processes =
            Task(script, out _, out FederatedTask task, $"trainer.python = \"{Python.With("torch")}\"");
        float[] model = task.InitialModel.Values.ToArray(), update = new float[model.Length];
        var asked = new TrainingTask(1, new RoundNumber(1), new ClientId(0), new() { BatchSize = 2 })
        {
            AllowsLaterLayers = allows,
        };

        TrainingOutcome outcome = task.TrainerOf(asked.Client).Train(asked, model, update, TestContext.Current.CancellationToken);

        if (layers is null)
        {
            Assert.Equal(NodeFailure.TrainingMemory, Assert.IsType<TrainingOutcome.Failed>(outcome).Failure);
            return;
        }

        Assert.Equal(layers, Assert.IsType<TrainingOutcome.Trained>(outcome).Limit!.Layers);
        Assert.Equal(["3.bias", "3.weight"], task.Shape.Tensors
            .Where(tensor => update.AsSpan(tensor.Offset, tensor.Length).ContainsAnyExcept(0f)).Select(tensor => tensor.Name));
    }

    [Fact]
    public void A_process_that_leaks_memory_is_replaced_and_its_batch_stays()
    {
        const string Leak = "fedactors.leaked = getattr(fedactors, 'leaked', 0) + 1\n            if fedactors.leaked > 1: "
            + "raise MemoryError()";
        using TrainerProcesses? processes =
            Task(Script.Replace("BAD", Leak), out _, out FederatedTask task, "data.centres = 1, run.cohort = 1");

        Assert.All([1, 2, 3], _ => Assert.IsType<TrainingOutcome.Trained>(Train(task, round: 1)));
        Assert.Null(processes!.Limits.Find(0));
    }

    private static TrainingOutcome Train(FederatedTask task, int round, CancellationToken? cancellation = null, int centre = 0, LocalTraining? local = null)
    {
        float[] model = task.InitialModel.Values.ToArray();
        return task.TrainerOf(new ClientId(centre)).Train(new TrainingTask(1, new RoundNumber(round), new ClientId(centre), local ?? new LocalTraining { BatchSize = 0 }), model, new float[model.Length], cancellation ?? TestContext.Current.CancellationToken);
    }

    private TrainerProcesses? Task(string script, out FederationOptions options, out FederatedTask task, string settings = "")
    {
        string path = Path.Combine(_directory, "train.py");
        File.WriteAllText(path, script);
        options = Texts.Options($"{Line}\nmodel {{ kind = python, script = \"{path}\" }}, trainer.python = \"{Python.With("json")}\"\n{settings}");
        task = FederatedTask.Create(options);
        return task.Processes;
    }
}
